(ns ashlar.chaos.checker.transfer-test
  (:require [ashlar.chaos.calls :as calls]
            [ashlar.chaos.checker.transfer :as transfer]
            [ashlar.chaos.histories :as histories]
            [clojure.test :refer [are deftest is]]))

(defn- version [id] {:id id :balances [(- id) id]})

(defn- t [from to old new & {:as more}]
  (histories/call :transfer :transfer from to {:key 0 :old (version old) :new (version new)} (or more {})))

(defn- miscompare [from to old new]
  (t from to old new :type :fail :error "miscompare"))

(defn- r [from to id]
  (histories/call :transfer :read from to {:key 0} :result {:key 0 :value (if (map? id) id (version id))}))

(def model
  {:initial (version 0)
   :choose (fn [random n events]
             (let [old (or (some (comp :value :value) (rseq events)) (version 0))]
               (histories/pick random [{:workload :transfer :f :read :value {:key 0}}
                                       {:workload :transfer :f :transfer :value {:key 0 :old old :new (version n)}}])))
   :step (fn [state {:keys [f value]}]
           (cond
             (= :read f) [state {:type :ok :value {:key 0 :value state}}]
             (= state (:old value)) [(:new value) {:type :ok}]
             :else [state {:type :fail :error "miscompare"}]))})

(deftest judges-known-histories
  (are [expected specs] (= expected (histories/anomalies transfer/check specs))
    [] [(t 0 3 0 1) (miscompare 1 2 0 2) (r 4 5 1)]
    [] [(t 0 1 0 1 :type :info) (r 2 3 0) (r 4 5 1) (t 6 7 1 2)]
    [] [(t 0 1 0 1) (r 2 3 1) (t 4 5 1 2 :type :info) (miscompare 6 7 1 3)]
    [:lost-update] [(t 0 3 0 1) (t 1 2 0 2)]
    [:lost-update] [(t 0 1 0 1 :type :info) (r 2 3 1) (t 4 5 0 2)]
    [:stale-read] [(t 0 1 0 1) (r 2 3 0)]
    [:false-miscompare] [(t 0 1 0 1) (r 2 3 1) (miscompare 4 5 1 2)]
    [:false-miscompare] [(miscompare 0 1 0 1) (t 2 3 0 2)]
    [:failed-write-visible] [(miscompare 0 1 0 1) (r 2 3 1)]
    [:unwritten-value] [(t 0 1 0 1) (r 2 3 {:id 1 :balances [-1 2]})]
    [:unwritten-value] [(t 0 1 5 6)]
    [:corrupt-data] [(r 0 1 {:corrupt "torn"})]
    :unknown [(r 0 1 0)]))

(deftest agrees-with-brute-force
  (histories/assert-agreement model transfer/check))

(deftest accepts-a-long-correct-history
  (is (true? (:valid? (transfer/check (calls/pair (histories/generate model 1 30000 0)))))))
