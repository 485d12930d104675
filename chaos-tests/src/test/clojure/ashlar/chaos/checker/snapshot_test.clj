(ns ashlar.chaos.checker.snapshot-test
  (:require [ashlar.chaos.checker.snapshot :as snapshot]
            [ashlar.chaos.histories :as histories]
            [clojure.test :refer [are deftest is]]))

(defn- w [from to k value & {:as more}]
  (histories/call :snapshot :write from to {:key k :value value} (merge {:host "a"} more)))

(defn- take-it [from to & {:as more}]
  (histories/call :snapshot :snapshot from to {:name "s"} (or more {})))

(defn- r [from to values]
  (histories/call :snapshot :read-snapshot from to {:name "s"} :result {:name "s" :values values}))

(def model
  {:initial {:blocks {:a 0 :b 0}}
   :choose (fn [random n events]
             (let [taken (for [op events :when (and (= :snapshot (:f op)) (not= :invoke (:type op)))] (:value op))
                   write (fn [k] {:f :write :value {:key k :value n}})]
               (assoc (histories/pick random [(write (histories/pick random [:a :b]))
                                              (if (seq taken)
                                                {:f :read-snapshot :value (histories/pick random taken)}
                                                {:f :snapshot :value {:name n}})])
                      :workload :snapshot)))
   :step (fn [state {:keys [f] {:keys [key value name]} :value}]
           (case f
             :write [(assoc-in state [:blocks key] value) {:type :ok}]
             :snapshot [(assoc state name (:blocks state)) {:type :ok}]
             :read-snapshot [state (if (state name)
                                     {:type :ok :value {:name name :values (state name)}}
                                     {:type :fail})]))})

(deftest judges-known-histories
  (are [expected specs] (= expected (histories/anomalies snapshot/check specs))
    [] [(w 0 1 :a 1) (take-it 2 3) (w 4 5 :a 2) (r 6 7 {:a 1 :b 0})]
    [] [(take-it 0 9) (w 1 2 :a 1) (w 3 4 :b 2) (r 10 11 {:a 1 :b 0})]
    [] [(w 0 1 :a 1 :type :info) (take-it 2 3) (r 4 5 {:a 0})]
    [] [(take-it 0 1 :type :info) (w 2 3 :a 1) (r 4 5 {:a 1})]
    [:write-missing] [(w 0 1 :a 1) (take-it 2 3) (r 4 5 {:a 0})]
    [:write-missing] [(w 0 1 :a 1 :type :info) (w 2 3 :a 2) (take-it 4 5) (r 6 7 {:a 1})]
    [:later-write-visible] [(take-it 0 1) (w 2 3 :a 1) (r 4 5 {:a 1})]
    [:not-one-instant] [(take-it 0 9) (w 1 2 :a 1) (w 3 4 :b 2) (r 10 11 {:a 0 :b 2})]
    [:not-one-instant] [(take-it 0 9) (w 1 2 :a 1) (w 3 4 :b 2) (r 10 11 {:a 0}) (r 12 13 {:b 2})]
    [:snapshot-changed] [(take-it 0 3) (w 1 2 :a 1) (r 4 5 {:a 0}) (r 6 7 {:a 1})]
    [:failed-snapshot-visible] [(take-it 0 1 :type :fail) (r 2 3 {:a 0})]
    [:corrupt-data] [(take-it 0 1) (r 2 3 {:a {:corrupt "torn"}})]
    :unknown [(take-it 0 1)]))

(deftest rejects-only-what-brute-force-rejects
  (let [seeds (histories/verdicts model snapshot/check 500)]
    (is (nil? (seeds [true false])))
    (is (seq (seeds [false false])))))
