(ns ashlar.chaos.reports
  "Collects what the cluster tells an operator, for the checkers `truth`, `ending` and `space`."
  (:require [ashlar.chaos.checker.ending :as ending]
            [ashlar.chaos.cluster :as cluster]
            [ashlar.chaos.concurrent :as concurrent]
            [ashlar.chaos.history :as history]))

(def ^:private sample-millis 2000)
(def ^:private ending-seconds 120)

(defn sample
  "{:time :devices :conditions}. The time is that of the history, after the answers."
  [{:keys [cluster recorder]}]
  (let [devices (vec (for [node (cluster/ask cluster "/v1/nodes")
                           device (:devices node)]
                       (assoc (select-keys device [:id :writable :failure :usedBytes]) :node (:id node))))
        conditions (mapv #(select-keys % [:code :subject]) (:conditions (cluster/ask cluster "/v1/health")))]
    {:time (history/now recorder) :devices devices :conditions conditions}))

(defn watch
  "A future of the samples until the promise `done` is delivered, and one more."
  [env done]
  (future (loop [samples []]
            (if (deref done sample-millis false)
              (conj samples (sample env))
              (recur (conj samples (sample env)))))))

(defn newest-job [cluster]
  (apply max 0 (map :id (cluster/ask cluster "/v1/jobs"))))

(defn- work [cluster after-job]
  (let [[jobs nodes pools health :as answers]
        (mapv #(cluster/ask cluster %) ["/v1/jobs" "/v1/nodes" "/v1/pools" "/v1/health"])]
    (when (every? some? answers)
      {:jobs (filterv #(> (:id %) after-job) jobs) :nodes nodes :pools pools :conditions (:conditions health)})))

(defn final-work
  "The state of the background work once none is open, or when the time is up; nil without an answer.
  Jobs up to `after-job` are not the run's."
  [{:keys [cluster interrupted]} after-job]
  (or (concurrent/poll ending-seconds
                       #(when-let [state (work cluster after-job)]
                          (when (or (realized? interrupted) (empty? (ending/open-work state))) state)))
      (work cluster after-job)))
