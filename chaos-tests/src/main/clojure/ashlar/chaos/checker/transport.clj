(ns ashlar.chaos.checker.transport
  "A run on UCX has really used UCX.

  The observations are {:before sample, :during [sample ...], :after sample}. A sample has a map for
  each ordered pair of nodes: :from and :to, and if the link is up, its :transport, :medium or :reason,
  and the counters :ucxBytes, :tcpBytes and :fallbacks, which begin at 0 with each process."
  (:require [ashlar.chaos.checker.verdict :as verdict]
            [clojure.string :as str]))

(def ^:private counters [:ucxBytes :tcpBytes :fallbacks])

(defn ucx? [link]
  (= "ucx" (:transport link)))

(defn- not-on-ucx [moment sample]
  (for [{:keys [from to transport reason]} (remove ucx? sample)]
    (verdict/anomaly :not-on-ucx
                     (format "%s the faults, the link from node %s to node %s %s%s." moment from to
                             (if transport (str "used " transport) "was down")
                             (if reason (str ": " reason) "")))))

(defn- growth
  "What the counters of a link gained between two readings. If one fell, the node has restarted."
  [[earlier later]]
  (let [gains (merge-with - later earlier)]
    (if (some neg? (vals gains)) later gains)))

(defn- totals
  "Lower bounds: what a process sent after its last sample is unknown."
  [samples]
  (->> (filter :transport (apply concat samples))
       (group-by (juxt :from :to))
       vals
       (mapcat (fn [readings] (partition 2 1 (map #(select-keys % counters) readings))))
       (map growth)
       (apply merge-with + (zipmap counters (repeat 0)))))

(defn check [{:keys [before during after]}]
  (let [{:keys [ucxBytes tcpBytes fallbacks]} (totals (concat [before] during [after]))
        media (into (sorted-set) (keep :medium) (concat before after))
        summary (format "%,d bytes over UCX (%s), %,d over TCP, %,d fallbacks"
                        ucxBytes (str/join ", " media) tcpBytes fallbacks)
        anomalies (concat (not-on-ucx "Before" before) (not-on-ucx "After" after))]
    (cond
      (seq anomalies) (verdict/of summary anomalies)
      (empty? after) (verdict/unknown "the links were not read after the faults")
      (<= ucxBytes tcpBytes) (verdict/unknown (str "UCX did not carry most of the data: " summary))
      :else (verdict/of summary []))))
