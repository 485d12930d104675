(ns ashlar.chaos.checker.admin-test
  (:require [ashlar.chaos.calls :as calls]
            [ashlar.chaos.checker.admin :as admin]
            [ashlar.chaos.histories :as histories]
            [clojure.test :refer [are deftest is]]))

(defn- change [f from to & {:as more}]
  (histories/call :admin f from to {:name "v"} (merge {:result {:name "v" :id from}} more)))

(defn- listing [from to & names]
  (histories/call :admin :list from to nil :result {:names (set names)}))

(def model
  {:initial false
   :choose (fn [random _ _] {:workload :admin :f (histories/pick random [:create :delete :list]) :value {:name "v"}})
   :step (fn [exists? {:keys [f]}]
           (case f
             :list [exists? {:type :ok :value {:names (if exists? #{"v"} #{})}}]
             :create [true (if exists? {:type :fail :error "exists"} {:type :ok})]
             :delete [false (if exists? {:type :ok} {:type :fail :error "not_found"})]))})

(deftest judges-known-histories
  (are [expected specs] (= expected (histories/anomalies admin/check specs))
    [] [(change :create 0 3) (change :create 1 2 :type :fail :error "exists") (listing 4 5 "v")]
    [] [(change :create 0 1 :type :info) (listing 2 3) (change :delete 4 5) (change :create 6 7)]
    [] [(change :create 0 1) (change :delete 2 3 :type :fail :error "out_of_touch") (listing 4 5 "v")]
    [:not-linearizable] [(change :create 0 3) (change :create 1 2)]
    [:not-linearizable] [(change :create 0 1) (listing 2 3 "v") (listing 4 5)]
    [:not-linearizable] [(change :create 0 1) (change :delete 2 3) (listing 4 5) (listing 6 7 "v")]
    [:not-linearizable] [(change :create 0 1 :type :info) (change :delete 2 3) (change :delete 4 5)]
    [:not-linearizable] [(listing 0 1 "ghost")]
    [:id-reused] [(change :create 0 1) (change :delete 2 3) (change :create 4 5 :result {:name "v" :id 0})]
    :unknown [(listing 0 1)]))

(deftest agrees-with-brute-force
  (histories/assert-agreement model admin/check))

(deftest accepts-a-long-correct-history
  (is (true? (:valid? (admin/check (calls/pair (histories/generate model 1 10000 0)))))))
