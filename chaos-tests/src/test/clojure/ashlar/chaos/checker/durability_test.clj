(ns ashlar.chaos.checker.durability-test
  (:require [ashlar.chaos.calls :as calls]
            [ashlar.chaos.checker.durability :as durability]
            [ashlar.chaos.checker.register-test :refer [r w]]
            [ashlar.chaos.histories :as histories]
            [clojure.test :refer [are deftest]]))

(defn- flush-call [from to & {:as more}]
  (histories/call :cached :flush from to nil more))

(defn- power-loss [from to cache-loss?]
  {:kind :power-loss :from from :to to :cache-loss? cache-loss?})

(defn- anomalies [specs]
  (let [history (histories/history specs)]
    (mapv :type (:anomalies (durability/check (calls/pair history) (calls/faults history))))))

(deftest only-a-loss-of-two-caches-excuses-an-unflushed-write
  (are [expected specs] (= expected (anomalies specs))
    [] [(w 0 1 1) (r 2 3 1)]
    [] [(w 0 1 1) (w 2 5 2) (r 3 4 1)]
    [:cached-write-lost] [(w 0 1 1) (r 2 3 0)]
    [:cached-write-lost] [(w 0 1 1) (power-loss 2 3 false) (r 4 5 0)]
    [] [(w 0 1 1) (r 1.2 1.5 1) (power-loss 2 3 true) (r 4 5 0)]
    [:cached-write-lost] [(power-loss 0 1 true) (w 2 3 1) (r 4 5 0)]
    [:cached-write-lost] [(w 0 1 1) (r 2 3 0) (power-loss 4 5 true)]
    [:cached-write-lost] [(w 0 9 1) (r 1 2 1) (r 3 4 0)]))

(deftest a-flushed-write-survives-everything
  (are [expected specs] (= expected (anomalies specs))
    [:flushed-write-lost] [(w 0 1 1) (flush-call 2 3) (power-loss 4 5 true) (r 6 7 0)]
    [] [(w 0 1 1) (flush-call 2 3) (w 3.2 3.5 2) (power-loss 4 5 true) (r 6 7 1)]
    [] [(w 0 2.5 1) (flush-call 2 3) (power-loss 4 5 true) (r 6 7 0)]
    [] [(w 0 1 1) (flush-call 2 3 :type :info) (power-loss 4 5 true) (r 6 7 0)]
    [] [(w 0 1 1) (power-loss 2 3 true) (flush-call 4 5) (r 6 7 0)]))

(deftest an-indeterminate-write-is-fenced-by-the-next-acknowledged-one
  (are [expected specs] (= expected (anomalies specs))
    [] [(w 0 1 1 :type :info) (w 2 3 2 :type :info) (r 4 5 2) (r 6 7 1)]
    [:cached-write-lost] [(w 0 1 1 :type :info) (w 2 3 2) (r 4 5 1)]))

(deftest no-loss-excuses-wrong-data
  (are [expected specs] (= expected (anomalies specs))
    [:corrupt-data] [(w 0 1 1) (power-loss 2 3 true) (r 4 5 {:corrupt "torn"})]
    [:unwritten-value] [(w 0 1 1) (power-loss 2 3 true) (r 4 5 7)]))
