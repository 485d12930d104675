(ns ashlar.chaos.checker.register-test
  (:require [ashlar.chaos.calls :as calls]
            [ashlar.chaos.checker.register :as register]
            [ashlar.chaos.histories :as histories]
            [clojure.test :refer [are deftest is]]))

(defn w [from to value & {:as more}]
  (histories/call :register :write from to {:key 7 :value value} (merge {:host "a"} more)))

(defn r [from to value]
  (histories/call :register :read from to {:key 7} :result {:key 7 :value value}))

(def model
  {:initial 0
   :choose (fn [random n _]
             (histories/pick random [{:workload :register :f :read :value {:key 7}}
                                     {:workload :register :f :write :value {:key 7 :value n}}]))
   :step (fn [state {:keys [f value]}]
           (if (= :read f)
             [state {:type :ok :value {:key 7 :value state}}]
             [(:value value) {:type :ok}]))})

(deftest judges-known-histories
  (are [expected specs] (= expected (histories/anomalies register/check-linearizable specs))
    [] [(r 0 1 0) (w 2 3 1) (r 4 5 1)]
    [] [(w 0 9 1) (r 1 2 0) (r 3 4 1)]
    [] [(w 0 3 1) (w 1 2 2) (r 4 5 1)]
    [] [(w 0 1 1 :type :info) (r 2 3 0) (r 4 5 1)]
    [] [(w 0 nil 1) (r 2 3 1)]
    [] [(w 0 1 1) (w 2 3 2 :type :fail) (r 4 5 1)]
    [:stale-read] [(w 0 1 1) (r 2 3 0)]
    [:stale-read] [(w 0 1 1) (w 2 3 2) (w 4 5 3) (r 6 7 1)]
    [:stale-read] [(w 0 9 1) (r 1 2 1) (r 3 4 0)]
    [:stale-read] [(w 0 1 1 :type :info) (r 2 3 1) (r 4 5 0)]
    [:stale-read] [(w 0 3 1) (w 1 2 2) (r 4 5 1) (r 6 7 2)]
    [:failed-write-visible] [(w 0 1 1 :type :fail) (r 2 3 1)]
    [:future-value] [(r 0 1 1) (w 2 3 1)]
    [:unwritten-value] [(r 0 1 5)]
    [:corrupt-data] [(r 0 1 {:corrupt "torn"})]
    :unknown [(w 0 1 1)]))

(deftest an-abandoned-write-must-not-overwrite-its-hosts-next-write
  (are [expected specs] (= expected (histories/anomalies register/check-stale-writes specs))
    [:stale-write] [(w 0 1 1 :type :info) (w 2 3 2) (r 4 5 1)]
    [:stale-write] [(w 0 1 1) (w 2 3 2) (r 4 5 2) (r 6 7 1)]
    [] [(w 0 1 1 :type :info) (w 2 3 2 :host "b") (r 4 5 1)]
    [] [(w 0 1 1 :type :info) (w 2 3 2 :type :info) (r 4 5 1)]
    [] [(w 0 1 1 :type :info) (w 2 5 2) (r 3 6 1)]
    [] [(w 0 3 1 :type :info) (w 1 2 2) (r 4 5 1)]))

(deftest agrees-with-brute-force
  (histories/assert-agreement model register/check-linearizable))

(deftest accepts-a-long-correct-history
  (is (true? (:valid? (register/check-linearizable (calls/pair (histories/generate model 1 30000 0)))))))
