(ns ashlar.chaos.promises
  "Takes the cluster at its word: stops the nodes that it says it can do without, and reads every block.
  `ashlar.chaos.checker.truth` judges the reads."
  (:require [ashlar.chaos.cluster :as cluster]
            [ashlar.chaos.concurrent :as concurrent]
            [ashlar.chaos.generator :as generator]
            [ashlar.chaos.history :as history]
            [clojure.string :as str])
  (:import (java.util Random)))

(def ^:private read-seconds 60)

(defn- grown
  "Adds nodes, in an order that the seed determines, while the set is acceptable."
  [cluster seed acceptable?]
  (reduce #(if (acceptable? (conj %1 %2)) (conj %1 %2) %1)
          []
          (generator/shuffled (Random. (long seed)) (cluster/nodes cluster))))

(defn ok-to-stop
  "A set of nodes to which ok-to-stop agrees, and to which it accepts no other: {:promise :nodes}, or nil."
  [cluster seed]
  (when-let [nodes (seq (grown cluster seed
                               #(:ok (cluster/ask cluster (str "/v1/ok-to-stop?nodes=" (str/join "," %))))))]
    {:promise "ok-to-stop" :nodes (vec nodes)}))

(defn failures-survived
  "As many nodes as health says that every erasure-coded pool survives, or nil. That figure is about
  data, so a majority of the voters is left running."
  [cluster seed]
  (when-let [survived (some->> (cluster/ask cluster "/v1/health") :failuresSurvived vals seq (apply min))]
    (let [voters (set (map :id (filter :voter (cluster/ask cluster "/v1/nodes"))))
          nodes (grown cluster seed #(and (<= (count %) survived)
                                          (< (* 2 (count (filter voters %))) (count voters))))]
      (when (seq nodes)
        {:promise (str "failuresSurvived " survived) :nodes nodes}))))

(defn test!
  "Kills the nodes, makes the `reads` until one keeps failing, and starts the nodes again. Each read is
  a function that returns its completion."
  [{:keys [cluster recorder say]} {:keys [promise nodes]} reads]
  (let [fault {:id promise :kind :kill :nodes nodes}
        note! #(history/record! recorder {:process :nemesis :type :info :f %
                                          :value (assoc fault :detail promise :promise promise :majority? true)})
        ended? #(let [completion (%)] (when (or (= :ok (:type completion)) (:hard-error? completion)) completion))]
    (say (str "kill " (str/join "," nodes) ", by " promise))
    (try
      (note! :start)
      (cluster/inject! cluster fault)
      (every? (fn [read!] (= :ok (:type (concurrent/poll read-seconds #(ended? read!))))) reads)
      (finally
        (note! :stop)
        (cluster/undo! cluster fault)))))
