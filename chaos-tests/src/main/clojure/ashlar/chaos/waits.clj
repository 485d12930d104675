(ns ashlar.chaos.waits
  "The periods in which clients waited for the cluster, and the pause that each kind of fault caused."
  (:require [ashlar.chaos.calls :as calls]))

(def ^:private retry-gap-nanos
  "A client that tries again within this time is still waiting."
  5000000000)

(def ^:private wait-min-nanos 10000000)

(def ^:private watched?
  #{:read :write :flush :transfer :snapshot :read-snapshot :create :delete :list :map :unmap})

(defn answered? [call]
  (or (calls/ok? call)
      (and (calls/failed? call) (contains? #{"miscompare" "exists" "not_found"} (calls/error call)))))

(defn- wait-of [call]
  {:from (calls/start-time call) :to (calls/end-time call) :first call :last call})

(defn- outages
  "The periods in which these calls kept failing, each up to the next answer."
  [similar-calls]
  (loop [[call & more] (sort-by :end similar-calls)
         last-answer Long/MIN_VALUE
         outage nil
         found []]
    (if-not call
      (cond-> found outage (conj outage))
      (let [own (update (wait-of call) :from max last-answer)
            continues? (and outage (<= (:from own) (+ (:to outage) retry-gap-nanos)))
            extended (if continues? (assoc (min-key :from own outage) :to (:to own) :last call) own)
            found (cond-> found (and outage (not continues?)) (conj outage))]
        (if (answered? call)
          (recur more (long (:to own)) nil (cond-> found continues? (conj extended)))
          (recur more last-answer extended found))))))

(defn- outages-by [similarity all-calls]
  (let [affected (into #{} (comp (remove answered?) (keep similarity)) all-calls)]
    (when (seq affected)
      (mapcat outages (vals (group-by similarity (filter (comp affected similarity) all-calls)))))))

(defn of
  "The waits of 10 ms or more, as {:from time :to time :first call :last call}: each call's latency, and
  the outages of each block and of each function of a workload over a protocol."
  [all-calls]
  (let [completed (filterv #(and (:completion %) (watched? (calls/f %))) all-calls)]
    (filterv #(>= (- (:to %) (:from %)) wait-min-nanos)
             (concat (map wait-of completed)
                     (outages-by calls/block completed)
                     (outages-by (juxt calls/workload calls/protocol calls/f) completed)))))

(defn overlap? [a b]
  (and (< (:from a) (:to b)) (< (:from b) (:to a))))

(defn seconds [{:keys [from to]}]
  (/ (- to from) 1e9))

(defn- block-waits
  "Short timeouts would hide a node that keeps a host's commands, so impatient hosts do not count."
  [waits]
  (sort-by seconds > (filter (comp (every-pred calls/block (complement calls/impatient?)) :first) waits)))

(defn- with-majority [waits faults]
  (let [suspensions (remove :majority? faults)]
    (remove (fn [wait] (some #(overlap? wait %) suspensions)) waits)))

(defn longest-pause
  "The seconds of the longest wait for block I/O during which the cluster had to make progress."
  [waits faults]
  (or (some-> (first (with-majority (block-waits waits) faults)) seconds) 0.0))

(defn long-pauses
  "Those of these waits that exceed a limit, in the order of time, each with the faults that it
  overlaps and its failed attempts. Of concurrent waits only the longest is listed."
  [waits faults limit-seconds]
  (for [wait (->> (with-majority (block-waits waits) faults)
                  (take-while #(> (seconds %) limit-seconds))
                  (reduce (fn [kept wait] (cond-> kept (not-any? #(overlap? wait %) kept) (conj wait))) [])
                  (sort-by :from))
        :let [call (:first wait)]]
    {:at (/ (:from wait) 1e9) :seconds (seconds wait)
     :workload (calls/workload call) :protocol (calls/protocol call) :f (calls/f call)
     :attempts (:attempts (:completion call))
     :faults (vec (for [fault faults :when (overlap? wait fault)]
                    (assoc (select-keys fault [:kind :nodes])
                           :offset (/ (- (:from fault) (:from wait)) 1e9))))}))

(defn pauses
  "For each kind of fault, its :count and the longest wait for block I/O, in seconds, that overlapped
  one: :alone for faults on an otherwise healthy cluster, :with-majority for waits during which no fault
  suspended the obligation to make progress, and :any. Nil where there was no such fault."
  [waits faults]
  (let [longest-first (block-waits waits)
        obliged (with-majority longest-first faults)
        longest (fn [candidates during]
                  (when (seq during)
                    (or (some (fn [wait] (when (some #(overlap? wait %) during) (seconds wait))) candidates)
                        0.0)))]
    (into (sorted-map)
          (for [[kind same-kind] (group-by :kind faults)]
            [kind {:count (count same-kind)
                   :alone (longest longest-first (filter :alone? same-kind))
                   :with-majority (longest obliged (filter :majority? same-kind))
                   :any (longest longest-first same-kind)}]))))
