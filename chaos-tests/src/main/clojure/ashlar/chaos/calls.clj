(ns ashlar.chaos.calls
  "A history as the checkers read it: calls, which pair an invocation with its completion, and faults.

  A history is a vector of operations in real-time order. A client's operation has

    :index, :time   its position, and nanoseconds since the start of the run
    :type           :invoke, then :ok, :fail (certainly no effect) or :info (indeterminate)
    :process        an integer; a process has one call at a time
    :workload, :f, :value   see each checker
    :host, :protocol, :error, :hard-error?, :medium-error   optional
    :impatient?     optional: the host has far shorter timeouts than recommended
    :attempts       optional: a slow call's failed attempts, each {:path :reason :millis}

  An invocation without a completion counts as :info. A fault is two operations of the process
  :nemesis, with :f :start and :stop, and the :value {:id :kind :nodes :detail :majority? :alone?
  :cache-loss? :promise}."
  (:import (java.util ArrayList HashMap TreeMap)))

(def never
  "The position and the time of what did not happen."
  Long/MAX_VALUE)

;; `start` and `end` are positions in the history. Unlike times, no two are equal.
(defrecord Call [^long start ^long end invocation completion])

(defn pair
  "The calls of a history, in the order of their invocations."
  [history]
  (let [calls (ArrayList.)
        open (HashMap.)]
    (reduce (fn [position {:keys [process type] :as op}]
              (cond
                (= :nemesis process) nil
                (= :invoke type) (do (.put open process (.size calls))
                                     (.add calls (->Call position never op nil)))
                :else (let [slot (or (.remove open process)
                                     (throw (ex-info (str "a completion without an invocation: " (pr-str op)) {})))
                            {:keys [start invocation]} (.get calls (int slot))]
                        (.set calls (int slot) (->Call start position invocation op))))
              (inc position))
            0
            history)
    (vec calls)))

(defn outcome [call] (:type (:completion call) :info))
(defn ok? [call] (= :ok (outcome call)))
(defn failed? [call] (= :fail (outcome call)))
(defn indeterminate? [call] (= :info (outcome call)))
(defn workload [call] (:workload (:invocation call)))
(defn f [call] (:f (:invocation call)))
(defn argument [call] (:value (:invocation call)))
(defn result [call] (:value (:completion call)))
(defn error [call] (:error (:completion call)))
(defn start-time [call] (:time (:invocation call)))
(defn end-time [call] (:time (:completion call)))

(defn impatient? [call]
  (boolean (or (:impatient? (:invocation call)) (:impatient? (:completion call)))))

(defn protocol [call]
  (or (:protocol (:invocation call)) (:protocol (:completion call))))

(defn block
  "Identifies the block that a call reads or writes; nil for other calls."
  [call]
  (when-some [k (:key (argument call))]
    [(workload call) k]))

(defn initiator
  "Identifies the initiator of a call; nil if the history does not say."
  [call]
  (when-some [host (:host (:invocation call))]
    [host (protocol call)]))

(defn refused?
  "Whether the cluster evaluated the call and answered with this error."
  [call code]
  (and (failed? call) (= code (error call))))

(defn deadline
  "The position before which a call took effect, if it did."
  [call]
  (if (ok? call) (:end call) never))

(defn with-f [function calls]
  (filterv #(= function (f %)) calls))

(defn by-unique
  "The calls by a value that the workload promises to be unique."
  [value-of calls]
  (persistent!
   (reduce (fn [index call]
             (let [value (value-of call)]
               (when (contains? index value)
                 (throw (ex-info (str "the workload used a value twice: " (pr-str (:invocation call))) {})))
               (assoc! index value call)))
           (transient {})
           calls)))

(defn first-to-end [calls] (reduce #(if (< (deadline %2) (deadline %1)) %2 %1) calls))
(defn last-to-start [calls] (reduce #(if (> (:start %2) (:start %1)) %2 %1) calls))

(defn first-ok-after
  "A function from a position to the first call to succeed of those invoked after it, or to nil.
  The calls must be in the order of their invocations."
  [calls]
  (let [index (TreeMap.)]
    (reduce (fn [earliest call]
              (let [earliest (first-to-end [(or earliest call) call])]
                (.put index (:start call) earliest)
                earliest))
            nil
            (rseq (filterv ok? calls)))
    (fn [position]
      (some-> (.higherEntry index (long position)) .getValue))))

(defn faults
  "The :value of each fault's start, with the times :from and :to."
  [history]
  (let [ops (filterv #(= :nemesis (:process %)) history)
        stops (into {} (for [op ops :when (= :stop (:f op))] [(:id (:value op)) (:time op)]))]
    (vec (for [{:keys [value time] :as op} ops
               :when (= :start (:f op))]
           (assoc value :from time :to (get stops (:id value) never))))))
