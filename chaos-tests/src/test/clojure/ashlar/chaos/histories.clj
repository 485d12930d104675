(ns ashlar.chaos.histories
  "Histories for the checkers' tests: written out, or generated from a model and judged by brute force.

  A model has an :initial state, a :step from a state and an invocation to [state completion], and
  :choose, which makes an invocation from a Random, a unique number and the history so far."
  (:require [ashlar.chaos.calls :as calls]
            [clojure.test :refer [is]])
  (:import (java.util Random)))

(defn history
  "Each call is a map with the times :from and :to in seconds, the invocation's keys, and perhaps a
  :type, :result and :error. A fault has a :kind instead of :f."
  [& specs]
  (->> (for [[process {:keys [from to kind] :as spec}] (map-indexed vector (flatten specs))
             :let [op (assoc (select-keys spec [:workload :f :value :host :protocol :impatient?]) :process process)
                   fault {:process :nemesis :type :info :value (assoc (dissoc spec :from :to) :id process)}]
             [seconds event] [[from (if kind (assoc fault :f :start) (assoc op :type :invoke))]
                              [to (if kind
                                    (assoc fault :f :stop)
                                    (merge op {:type :ok :value (:result spec (:value spec))}
                                           (select-keys spec [:type :error :hard-error? :medium-error])))]]
             :when seconds]
         (assoc event :time (long (* 1e9 seconds))))
       (sort-by :time)
       (into [] (map-indexed #(assoc %2 :index %1)))))

(defn call [workload f from to value & {:as more}]
  (merge {:workload workload :f f :from from :to to :value value} more))

(defn anomalies
  "The types of the anomalies that a checker of calls finds, or :unknown."
  [check & specs]
  (let [result (check (calls/pair (history specs)))]
    (if (= :unknown (:valid? result)) :unknown (mapv :type (:anomalies result)))))

(defn pick [^Random random items]
  (nth (vec items) (.nextInt random (count items))))

(defn- advance
  "One step of one client: it invokes, takes effect or completes. It may time out instead, and its call
  then takes effect later or never. With the probability `stale` a call acts on an earlier state."
  [{:keys [step choose]} ^Random random stale {:keys [clients states events abandoned] :as world}]
  (let [client (.nextInt random 4)
        {:keys [invocation completion]} (clients client)
        chance #(< (.nextDouble random) (double %))
        perform #(step (if (chance stale) (pick random states) (peek states)) %)
        complete #(-> world (update :events conj (merge invocation %)) (update :clients dissoc client))]
    (cond
      (and (seq abandoned) (chance 0.1))
      (-> world (update :states conj (first (perform (peek abandoned)))) (update :abandoned pop))

      (nil? invocation)
      (let [op (assoc (choose random (inc (count events)) events) :type :invoke :process (count events))]
        (-> world (update :events conj op) (assoc-in [:clients client :invocation] op)))

      (chance 0.1) (cond-> (complete {:type :info}) (nil? completion) (update :abandoned conj invocation))
      completion (complete completion)
      :else (let [[state completion] (perform invocation)]
              (-> world (update :states conj state) (assoc-in [:clients client :completion] completion))))))

(defn generate [model seed steps stale]
  (let [random (Random. (long seed))
        world {:clients {} :states [(:initial model)] :events [] :abandoned []}]
    (into []
          (map-indexed #(assoc %2 :index %1 :time (* 1000000 %1)))
          (:events (nth (iterate #(advance model random stale %) world) steps)))))

(defn linearizable?
  "Tries every order of the calls."
  [{:keys [initial step]} all-calls]
  (let [end #(if (calls/indeterminate? %) calls/never (:end %))
        search (memoize
                (fn [search state remaining]
                  (or (every? calls/indeterminate? remaining)
                      (let [first-end (reduce min (map end remaining))]
                        (some (fn [call]
                                (let [[state completion] (step state (:invocation call))]
                                  (and (or (calls/indeterminate? call)
                                           (= completion (select-keys (:completion call) (keys completion))))
                                       (search search state (disj remaining call)))))
                              (filter #(< (:start %) first-end) remaining))))))]
    (boolean (search search initial (set all-calls)))))

(defn verdicts
  "The seeds of short generated histories, by [brute force's verdict, the checker's verdict]."
  [model check seeds]
  (group-by (fn [seed]
              (let [all-calls (calls/pair (generate model seed 30 0.3))]
                [(linearizable? model all-calls) (not (false? (:valid? (check all-calls))))]))
            (range seeds)))

(defn assert-agreement
  "The checker has the verdict of brute force on each history, and both verdicts are common."
  [model check]
  (let [seeds (verdicts model check 1000)]
    (is (empty? (dissoc seeds [true true] [false false])))
    (is (< 100 (count (seeds [true true])) 900))))
