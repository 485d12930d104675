(ns ashlar.chaos.replicas-test
  (:require [ashlar.chaos.checker.replicas :as checker]
            [ashlar.chaos.cluster :as cluster]
            [ashlar.chaos.replicas :as replicas]
            [clojure.test :refer [deftest is]]))

(def ^:private volumes [{:id 1 :pool "default"}])

(defn- cluster-with
  "A cluster of one placement group, whose members are in the atom."
  [members]
  (reify cluster/Cluster
    (nodes [_] [1 2 3])
    (request [_ _ _ path _]
      {:status 200
       :body (case path
               "/v1/pools" [{:id 1 :name "default"}]
               "/v1/placement-groups" [{:id "1.0" :members @members :targets [1 2 3]}]
               {:chunks [{:chunk "vol1/0/0" :digest "a"}]})})))

(deftest a-replica-that-went-out-of-sync-is-compared-after-its-catch-up
  (let [members (atom [1 3])
        state (replicas/final-state (cluster-with members) volumes false #(reset! members [1 2 3]))]
    (is (true? (:valid? (checker/check state))))))

(deftest a-replica-that-stays-out-of-sync-leaves-the-result-unknown
  (let [state (replicas/final-state (cluster-with (atom [1 3])) volumes false (constantly nil))]
    (is (= :unknown (:valid? (checker/check state))))))
