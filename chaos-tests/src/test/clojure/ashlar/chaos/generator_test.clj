(ns ashlar.chaos.generator-test
  (:require [ashlar.chaos.generator :as generator]
            [clojure.test :refer [are deftest is]]))

(def ^:private kinds generator/usual-kinds)
(def ^:private nodes [1 4 3])

(defn- placed [seed n]
  (for [episode (take n (generator/episodes seed kinds))]
    (assoc episode :faults (generator/place episode nodes 4))))

(deftest a-seed-determines-the-schedule
  (is (= (placed 7 100) (placed 7 100)))
  (is (not= (placed 7 100) (placed 8 100))))

(deftest every-kind-runs-alone-and-with-others
  (let [kinds-in (fn [size?]
                   (set (for [{:keys [faults]} (placed 1 300) :when (size? (count faults))
                              fault faults]
                          (:kind fault))))]
    (is (= (set kinds) (kinds-in #(= 1 %))))
    (is (= (disj (set kinds) :lose-disks) (kinds-in #(< 1 %))))
    (is (some (complement :heal-first?) (placed 1 20)))))

(deftest faults-never-destroy-the-last-good-replica
  (doseq [{:keys [faults heal-first?]} (placed 2 2000)
          [position {:keys [kind] :as fault}] (map-indexed vector faults)]
    (case kind
      :bit-flip (is (= [1] (:nodes fault)))
      :lose-disks (is (and heal-first? (= 1 (count faults)) (= 2 (count (:nodes fault)))))
      :replace-node (is (and heal-first? (zero? position) (not= [1] (:nodes fault))))
      nil)))

(deftest faults-of-lanes-affect-one-node-or-one-link
  (doseq [{:keys [faults]} (placed 5 300)
          {:keys [kind cuts] :as fault} faults
          :when (#{:partition-raft :partition-data :small-mtu} kind)]
    (is (seq cuts))
    (is (generator/must-progress? nodes [fault] #{}))))

(deftest a-node-has-one-fault-at-a-time
  (doseq [{:keys [faults]} (placed 3 2000)
          :let [taken (mapcat :nodes (filter (comp :scope generator/faults :kind) faults))]]
    (is (= taken (distinct taken)))))

(deftest progress-is-required-while-a-majority-is-connected
  (let [kill (fn [& killed] {:kind :kill :nodes killed})
        link (fn [a b] {:kind :partition-link :nodes [a b] :cuts #{[a b] [b a]}})]
    (are [expected active disturbed] (= expected (generator/must-progress? [1 2 3] active disturbed))
      true [{:kind :snapshot :nodes []}] #{}
      true [(kill 1)] #{1 2}
      true [(kill 1) (link 1 2) {:kind :clock-jump :nodes [3]}] #{1 2}
      false [(kill 3) (link 1 2)] #{3}
      false [(kill 1) (kill 2)] #{1 2}
      false [(kill 1) {:kind :late-path :nodes [2]}] #{1}
      false [(kill 1)] #{1 2 3}
      false [{:kind :full-disk :nodes [1]}] #{1})))

(deftest a-fault-of-a-site-is-alone-and-takes-one-whole-site
  (doseq [episode (take 300 (generator/episodes 4 (keys generator/faults)))
          :let [[{:keys [kind nodes cuts]} :as faults] (generator/place episode [1 2 3 4] nil)]
          :when (some (comp generator/of-site? :kind) faults)]
    (is (and (:heal-first? episode) (= 1 (count faults))))
    (is (#{[1 3] [2 4]} nodes))
    (is (= ({:kill-site 0 :partition-sites 8 :partition-site 12} kind) (count cuts)))))
