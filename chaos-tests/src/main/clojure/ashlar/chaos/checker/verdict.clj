(ns ashlar.chaos.checker.verdict
  "The result of one checker: {:valid? true, false or :unknown, :summary text, :anomalies [...]}."
  (:require [ashlar.chaos.calls :as calls]))

(def ^:private anomalies-max 10)
(def ^:private context-max 24)

(defn anomaly
  "`evidence` are the calls that prove it. `context` are related calls, in the order of their
  invocations; those from the same period are shown too."
  ([type explanation] (anomaly type explanation [] []))
  ([type explanation evidence context]
   {:type type :explanation explanation :evidence (filter :invocation evidence) :context context}))

(defn- row [call]
  (merge (select-keys (:invocation call) [:index :process :host :f])
         {:protocol (calls/protocol call)
          :argument (calls/argument call)
          :outcome (calls/outcome call)
          :result (when (calls/ok? call) (calls/result call))
          :error (calls/error call)
          :from (calls/start-time call)
          :to (calls/end-time call)}))

(defn- excerpt [evidence context]
  (when (seq evidence)
    (let [starts (into (sorted-set) (map :start) evidence)
          [before after] (split-with #(<= (:start %) (first (rseq starts))) context)
          nearby (concat (take-last (- context-max 4) before) (take 4 after))]
      (->> (concat (take context-max (distinct evidence)) (remove (comp starts :start) nearby))
           (sort-by :start)
           (mapv #(assoc (row %) :evidence? (contains? starts (:start %))))))))

(defn- with-history [{:keys [evidence context] :as anomaly}]
  (-> anomaly
      (dissoc :evidence :context)
      (assoc :history (excerpt evidence context))))

(defn unknown [summary]
  {:valid? :unknown :summary summary})

(defn of
  "Valid unless there are anomalies. All are counted; the first few are kept, with their history."
  [summary anomalies]
  (if (empty? anomalies)
    {:valid? true :summary summary}
    {:valid? false
     :summary summary
     :anomaly-count (count anomalies)
     :anomalies (mapv with-history (take anomalies-max anomalies))}))

(defn of-observed
  "Like `of`, but an analysis without a single observation has proved nothing."
  [observations summary anomalies]
  (if (and (zero? observations) (empty? anomalies))
    (unknown (str "nothing to check: " summary))
    (of summary anomalies)))

(defn combine [validities]
  (cond
    (some false? validities) false
    (every? true? validities) true
    :else :unknown))

(defn label [validity]
  (case validity
    true "passed"
    false "FAILED"
    "unknown"))
