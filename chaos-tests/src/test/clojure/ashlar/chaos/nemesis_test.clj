(ns ashlar.chaos.nemesis-test
  (:require [ashlar.chaos.cluster :as cluster]
            [ashlar.chaos.history :as history]
            [ashlar.chaos.nemesis :as nemesis]
            [clojure.test :refer [deftest is]]))

(defn- run-day-long-pause
  "Returns the calls that the cluster got, and the history. `on-inject` gets the promise to stop."
  [on-inject]
  (let [calls (atom [])
        stop (promise)
        recorder (history/recorder)
        tested (reify cluster/Cluster
                 (nodes [_] [1 2 3])
                 (inject! [_ fault] (swap! calls conj [:inject (:kind fault)]) (on-inject stop))
                 (undo! [_ fault] (swap! calls conj [:undo (:kind fault)])))
        episode {:aim :any :seed 1 :faults [{:kind :pause :delay-millis 0 :millis 86400000 :seed 1}]}
        env {:cluster tested :stop stop :recorder recorder :paths [] :say (fn [_])}
        failure (try (nemesis/run-episodes! env (repeat episode)) nil
                     (catch Exception e (ex-message e)))]
    {:calls @calls :history (map :f (history/events recorder)) :failure failure}))

(def ^:private undone {:calls [[:inject :pause] [:undo :pause]] :history [:start :stop]})

(deftest stopping-undoes-the-active-fault
  (is (= (assoc undone :failure nil) (run-day-long-pause #(deliver % true)))))

(deftest a-fault-that-fails-is-undone
  (is (= (assoc undone :failure "broken") (run-day-long-pause (fn [_] (throw (ex-info "broken" {})))))))
