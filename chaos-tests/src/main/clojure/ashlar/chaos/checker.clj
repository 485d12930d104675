(ns ashlar.chaos.checker
  "Runs all checkers on a run: {:history :logs :replicas :links :splits :samples :work :options
  :violations :problems}.

  `ashlar.chaos.calls` describes the history, and each checker the calls of its workload. The options
  :progress-timeout-seconds and :analysis-timeout-seconds override the defaults below."
  (:require [ashlar.chaos.calls :as calls]
            [ashlar.chaos.checker.admin :as admin]
            [ashlar.chaos.checker.clone :as clone]
            [ashlar.chaos.checker.durability :as durability]
            [ashlar.chaos.checker.ending :as ending]
            [ashlar.chaos.checker.handover :as handover]
            [ashlar.chaos.checker.logs :as logs]
            [ashlar.chaos.checker.progress :as progress]
            [ashlar.chaos.checker.register :as register]
            [ashlar.chaos.checker.replicas :as replicas]
            [ashlar.chaos.checker.snapshot :as snapshot]
            [ashlar.chaos.checker.space :as space]
            [ashlar.chaos.checker.transfer :as transfer]
            [ashlar.chaos.checker.transport :as transport]
            [ashlar.chaos.checker.truth :as truth]
            [ashlar.chaos.checker.verdict :as verdict]
            [ashlar.chaos.waits :as waits]
            [clojure.string :as str])
  (:import (java.util.concurrent ExecutionException FutureTask TimeUnit TimeoutException)))

(def ^:private progress-timeout-seconds 60)
(def ^:private analysis-timeout-seconds 300)
(def long-pause-seconds 5)
(def ^:private attempts-shown 8)

(defn- bounded
  "The result of an analysis, or :unknown if it throws or takes too long."
  [seconds analysis]
  (let [task (FutureTask. ^Callable analysis)]
    (doto (Thread. task "checker") (.setDaemon true) .start)
    (try
      (.get task (long (* 1000 seconds)) TimeUnit/MILLISECONDS)
      (catch TimeoutException _
        (.cancel task true)
        (verdict/unknown (format "the analysis timed out after %s s" seconds)))
      (catch ExecutionException e
        (verdict/unknown (str "the analysis failed: " (ex-cause e)))))))

(defn- check-errors
  "`violations` are texts: what initiators saw that iSCSI or NVMe forbids."
  [all-calls violations]
  (verdict/of (format "%,d calls" (count all-calls))
              (concat (for [call all-calls
                            :when (:hard-error? (:completion call))]
                        (verdict/anomaly :hard-error
                                         (str "A client got an error that it does not retry: " (calls/error call))
                                         [call]
                                         []))
                      (map #(verdict/anomaly :protocol-violation %) violations))))

(defn- check-completion
  "`problems` are texts: what kept the harness from doing what it had planned."
  [problems]
  (if (seq problems)
    (verdict/unknown (str/join "; " problems))
    (verdict/of "the run went as planned" [])))

(defn- operation-counts
  "Rows of {:workload :protocol :f :ok :fail :info}."
  [all-calls]
  (->> (frequencies (map (juxt calls/workload calls/protocol calls/f calls/outcome) all-calls))
       (reduce (fn [rows [id n]] (assoc-in rows [(pop id) (peek id)] n)) (sorted-map))
       (mapv (fn [[[workload protocol f] outcomes]]
               (merge {:workload workload :protocol protocol :f f :ok 0 :fail 0 :info 0} outcomes)))))

(defn- history-analyses
  "Pairs of a checker's name and its analysis, for the workloads that ran."
  [all-calls faults]
  (let [{transfers :transfer snapshots :snapshot administration :admin handovers :handover :as workloads}
        (group-by calls/workload all-calls)
        registers (concat (:register workloads) snapshots (:large workloads))]
    (cond-> []
      (seq registers) (conj [:linearizable #(register/check-linearizable registers)]
                            [:stale-writes #(register/check-stale-writes registers)])
      (:cached workloads) (conj [:durability #(durability/check (:cached workloads) faults)])
      transfers (conj [:transfers #(transfer/check transfers)])
      snapshots (conj [:snapshots #(snapshot/check snapshots)])
      (:clone workloads) (conj [:clones #(clone/check (:clone workloads))])
      administration (conj [:administration #(admin/check administration)])
      handovers (conj [:handovers #(handover/check handovers)]))))

(defn check
  "{:valid? true, false or :unknown, :checkers {name result}, :operations [...], :pauses {kind ...},
  :longest-pause seconds, :long-pauses [...]}. The last two count pauses with a majority."
  [{:keys [history options] :as run}]
  (let [all-calls (calls/pair history)
        faults (calls/faults history)
        all-waits (waits/of all-calls)
        progress-limit (or (:progress-timeout-seconds options) progress-timeout-seconds)
        analysis-limit (or (:analysis-timeout-seconds options) analysis-timeout-seconds)
        analyses (conj (history-analyses all-calls faults)
                       [:client-errors #(check-errors all-calls (:violations run))]
                       [:progress #(progress/check all-calls all-waits faults progress-limit)]
                       [:replicas #(replicas/check (:replicas run))]
                       [:truth #(truth/check all-calls faults (:samples run))]
                       [:ending #(ending/check (:work run))]
                       [:space #(space/check (:samples run) faults)]
                       [:logs #(logs/check (:logs run) faults)]
                       [:completion #(check-completion (:problems run))])
        analyses (cond-> analyses
                   (= :ucx (:transport options)) (conj [:transport #(transport/check (:links run))]))
        checkers (apply array-map (mapcat (fn [[id analysis]] [id (bounded analysis-limit analysis)]) analyses))]
    {:valid? (verdict/combine (map :valid? (vals checkers)))
     :checkers checkers
     :operations (operation-counts all-calls)
     :splits (:splits run)
     :pauses (waits/pauses all-waits faults)
     :longest-pause (waits/longest-pause all-waits faults)
     :long-pauses (waits/long-pauses all-waits faults long-pause-seconds)}))

(defn- pause-text [seconds]
  (if seconds (format "%.2f s" seconds) "-"))

(defn pause-table
  "Rows of text; the first is the heading."
  [results]
  (cons ["fault" "count" "alone" "with a majority" "any"]
        (for [[kind pause] (:pauses results)]
          (into [(name kind) (str (:count pause))] (map (comp pause-text pause)) [:alone :with-majority :any]))))

(defn long-pause-table
  "Rows of text; the first is the heading."
  [results]
  (cons ["at" "pause" "call" "faults, with their start relative to the pause" "failed attempts"]
        (for [{:keys [at seconds workload protocol f faults attempts]} (:long-pauses results)]
          [(format "%.0f s" at)
           (pause-text seconds)
           (str/join " " (map name (remove nil? [workload f protocol])))
           (str/join ", " (for [{:keys [kind nodes offset]} faults]
                            (format "%s %s at %+.1f s" (name kind) (str/join "," nodes) offset)))
           (str/join "; " (for [{:keys [path reason millis]} (take-last attempts-shown attempts)]
                            (format "%.1f s, path %d: %s" (/ millis 1e3) path reason)))])))

(defn operation-totals [results]
  (let [[ok fail info] (for [outcome [:ok :fail :info]] (reduce + (map outcome (:operations results))))]
    (format "%,d operations: %,d ok, %,d failed, %,d indeterminate" (+ ok fail info) ok fail info)))

(defn- shortened [text]
  (re-find #".{0,200}" text))

(defn- call-line [{:keys [from to process f argument outcome result error evidence?]}]
  (let [seconds #(if % (format "%.3f" (/ % 1e9)) "-")]
    (shortened (format "%s %8s %8s  process %s %s %s %s %s" (if evidence? "*" " ") (seconds from) (seconds to)
                       process (name f) (pr-str argument) (name outcome) (or error (some-> result pr-str) "")))))

(defn- anomaly-lines
  "The first anomaly comes with its calls, since a CI job may keep nothing but its output."
  [index {:keys [explanation text history]}]
  (cons (str "    " explanation)
        (map #(str "      " %) (concat (some-> text shortened vector)
                                       (when (zero? index) (map call-line history))))))

(defn summary
  "The results as lines of text."
  [results]
  (concat
   (remove nil? [(operation-totals results) (:splits results) ""])
   (when (seq (:pauses results))
     (concat ["longest pause of block I/O:"]
             (map #(apply format "  %-18s %5s %9s %16s %9s" %) (pause-table results))
             [""]))
   (when (seq (:long-pauses results))
     (concat [(format "pauses over %d s with a majority:" long-pause-seconds)]
             (map #(str/trimr (apply format "  %6s %8s  %-24s %s%n%19s%s" (concat (pop %) ["" (peek %)])))
                  (long-pause-table results))
             [""]))
   (mapcat (fn [[id result]]
             (cons (format "%-15s %-8s %s" (name id) (verdict/label (:valid? result)) (:summary result))
                   (mapcat anomaly-lines (range 3) (:anomalies result))))
           (:checkers results))))
