(ns ashlar.chaos.concurrent
  "Waiting, and running things in parallel."
  (:import (java.util.concurrent ExecutionException)))

(defn poll
  "Calls `f` until it returns a truthy value, and returns that; nil after so many seconds."
  [seconds f]
  (let [deadline (+ (System/nanoTime) (* seconds 1000000000))]
    (loop []
      (or (f)
          (when (< (System/nanoTime) deadline)
            (Thread/sleep 200)
            (recur))))))

(defn wait-for
  "Like `poll`, but throws instead of returning nil."
  [what seconds f]
  (or (poll seconds f)
      (throw (ex-info (format "not within %d s: %s" seconds what) {}))))

(defn join
  "The values of futures. Waits for all of them, and then throws the first failure."
  [futures]
  (let [outcomes (mapv #(try {:value @%} (catch ExecutionException e {:failure (.getCause e)}))
                       futures)]
    (some-> (some :failure outcomes) throw)
    (mapv :value outcomes)))

(defn in-parallel
  "Like `mapv`, with a thread for each item."
  [f items]
  (join (mapv #(future (f %)) items)))
