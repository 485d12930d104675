(ns ashlar.chaos.history
  "Records operations in real-time order, from many threads."
  (:import (java.util ArrayList)))

(defn recorder []
  {:events (ArrayList.) :began (System/nanoTime) :processes (atom -1)})

(defn now
  "Nanoseconds since the start of the run."
  [{:keys [began]}]
  (- (System/nanoTime) (long began)))

(defn record!
  "Appends an event, with its :index and :time."
  [{:keys [^ArrayList events] :as recorder} event]
  (locking events
    (.add events (assoc event :index (.size events) :time (now recorder)))))

(defn events [{:keys [events]}]
  (locking events (vec events)))

(defn process
  "A sequential process, as a function of an operation and a function that performs it. The latter
  returns what the completion adds to the operation: at least its :type. The process returns the
  completion. After an indeterminate one it continues under a new id."
  [recorder attributes]
  (let [next-id #(swap! (:processes recorder) inc)
        id (atom (next-id))]
    (fn [operation perform]
      (let [invocation (merge attributes operation {:type :invoke :process @id})
            _ (record! recorder invocation)
            completion (merge invocation (perform))]
        (record! recorder completion)
        (when (= :info (:type completion))
          (reset! id (next-id)))
        completion))))
