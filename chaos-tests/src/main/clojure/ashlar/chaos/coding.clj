(ns ashlar.chaos.coding
  "Erasure coding in a run: all pools get a code, and data counts as cold after two seconds."
  (:require [ashlar.chaos.cluster :as cluster]))

(def ^:private cold-seconds 2)
(def ^:private sample-millis 5000)

(defn enable! [cluster code]
  (let [call (partial cluster/call cluster (first (cluster/nodes cluster)))]
    (doseq [pool (call :get "/v1/pools")]
      (call :put (str "/v1/pools/" (:name pool) "/settings") {:code code :coldSeconds cold-seconds}))))

(defn- encoded-bytes [cluster]
  (when-let [capacity (cluster/ask cluster "/v1/capacity")]
    (reduce + (keep (comp :liveBytes :encoded) (:pools capacity)))))

(defn watch
  "A future of the encoded bytes, sampled until the promise `done` is delivered."
  [cluster done]
  (future (loop [samples []]
            (if (deref done sample-millis false)
              (remove nil? samples)
              (recur (conj samples (encoded-bytes cluster)))))))

(defn outcome
  "A line about the samples. Throws if there was no encoded data, since nothing was tested then."
  [samples]
  (when-not (some pos? samples)
    (throw (ex-info "no data was encoded; run for longer, and with the workload 'large'" {})))
  (format "%d of %d samples had encoded data, at most %d KiB; its amount changed %d times"
          (count (filter pos? samples)) (count samples) (quot (apply max samples) 1024)
          (dec (count (dedupe samples)))))
