(ns ashlar.chaos.checker.ending
  "After the faults, background work ends, or health says what stops it and what an operator can do.

  The state is {:jobs :nodes :pools :conditions}, as the API lists them."
  (:require [ashlar.chaos.checker.verdict :as verdict]
            [clojure.string :as str]))

(def ^:private obstacles
  "The conditions that explain why any work does not end."
  #{"BLOCKS_LOST" "DEVICE_FULL" "BACKGROUND_WRITES_STOPPED" "FRAGMENTS_UNAVAILABLE"})

(def ^:private own-obstacles
  "Those that explain only the work that they have as their subject."
  #{"JOB_WAITING" "DRAIN_BLOCKED" "ENCODING_BLOCKED"})

(defn open-work
  "Each {:what text, :subjects the subjects that a condition about it may have}."
  [{:keys [jobs nodes pools]}]
  (concat (for [{:keys [id kind state node]} jobs
                :when (#{"RUNNING" "PAUSED"} state)]
            {:what (format "Job %s (%s)" id kind) :subjects #{(str "job/" id) (str "node/" node)}})
          (for [{:keys [id replicas planned]} nodes
                :when (not= replicas planned)]
            {:what (format "The catch-up of node %s, with %s of %s replicas," id replicas planned)
             :subjects #{(str "node/" id)}})
          (for [{:keys [name coding]} pools
                :when (pos? (:groupsLeft coding 0))]
            {:what (str "The work on the stripes of pool " name) :subjects #{(str "pool/" name)}})))

(defn- explained? [conditions {:keys [subjects]}]
  (some (fn [{:keys [code subject remedy]}]
          (and (not (str/blank? remedy))
               (or (obstacles code) (and (own-obstacles code) (subjects subject)))))
        conditions))

(defn check [{:keys [jobs conditions] :as state}]
  (if state
    (let [open (open-work state)]
      (verdict/of (format "%d jobs; %d tasks have not ended" (count jobs) (count open))
                  (concat (for [work open
                                :when (not (explained? conditions work))]
                            (verdict/anomaly :endless-work
                                             (str (:what work) " has not ended, and health names no obstacle.")))
                          (for [{:keys [id state note]} jobs
                                :when (and (= "FAILED" state) (str/blank? note))]
                            (verdict/anomaly :silent-failure (str "Job " id " has failed without a reason."))))))
    (verdict/unknown "no node told the state of its jobs")))
