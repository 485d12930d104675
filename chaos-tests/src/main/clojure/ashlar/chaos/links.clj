(ns ashlar.chaos.links
  "Observes which transport the data links between the nodes use, for `ashlar.chaos.checker.transport`."
  (:require [ashlar.chaos.checker.transport :as transport]
            [ashlar.chaos.cluster :as cluster]
            [ashlar.chaos.concurrent :as concurrent]))

(def ^:private settle-seconds
  "A link that has fallen back to TCP tries UCX again within 64 s."
  90)

(def ^:private sample-millis 1000)

(defn- sample
  "Each node's own account of its link to every other; without a :transport if it gives none."
  [cluster]
  (let [nodes (cluster/nodes cluster)]
    (vec (for [from nodes
               :let [links (:links (cluster/try-call cluster from :get (str "/v1/nodes/" from)))]
               to nodes
               :when (not= from to)]
           (assoc (first (filter #(= to (:to %)) links)) :from from :to to)))))

(defn settled
  "A sample in which every link uses UCX, or else the last one before the time was up or the promise
  `enough` was delivered."
  [cluster enough]
  (or (concurrent/poll settle-seconds
                       #(let [links (sample cluster)]
                          (when (or (realized? enough) (every? transport/ucx? links)) links)))
      (sample cluster)))

(defn watch
  "A future of the samples until the promise `done` is delivered."
  [cluster done]
  (future
    (loop [samples []]
      (if (deref done sample-millis false)
        samples
        (recur (conj samples (sample cluster)))))))
