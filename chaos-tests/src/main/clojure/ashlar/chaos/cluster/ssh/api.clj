(ns ashlar.chaos.cluster.ssh.api
  "Requests to a node's API through `ashlar api --batch` on its server, which has the credentials.
  Only scratch volumes, hosts and pools can be changed."
  (:require [ashlar.chaos.cluster.ssh.program :as program]
            [ashlar.chaos.guard :as guard]
            [clojure.data.json :as json]
            [clojure.java.io :as io]
            [clojure.string :as str])
  (:import (java.io IOException Writer)
           (java.net ConnectException)
           (java.util Base64)))

(def ^:private timeout-millis 30000)

(defn- read-responses!
  "Completes the pending requests. Other lines, such as ssh's, explain the end of the session."
  [^Process process pending]
  (let [other (atom [])]
    (try
      (doseq [line (line-seq (io/reader (.getInputStream process)))]
        (if (str/starts-with? line "{\"id\":")
          (let [response (json/read-str line :key-fn keyword)]
            (some-> (get @pending (:id response)) (deliver response)))
          (swap! other #(conj (vec (take-last 4 %)) line))))
      (catch IOException e
        (swap! other conj (str e)))
      (finally
        (.destroy process)
        (doseq [response (vals @pending)]
          (deliver response {:error (str "the connection ended: " (str/join " " @other)) :sent true}))))))

(defn- start-session [server]
  (let [process (program/start-as-root server "exec ashlar api --batch --local")
        pending (atom {})]
    {:process process
     :pending pending
     :input (io/writer (.getOutputStream process))
     :reader (future (read-responses! process pending))}))

(defn client
  "It connects at the first request, and again if the connection has ended."
  [server]
  {:server server :session (atom nil) :last-id (atom 0)})

(defn- current-session [{:keys [server session]}]
  (locking session
    (when (or (nil? @session) (realized? (:reader @session)))
      (reset! session (start-session server)))
    @session))

(defn close! [{:keys [session]}]
  (some-> ^Process (:process @session) .destroy))

(defn- exchange [client request]
  (let [{:keys [pending ^Writer input]} (current-session client)
        id (swap! (:last-id client) inc)
        response (promise)]
    (swap! pending assoc id response)
    (try
      (locking input
        (doto input (.write (str (json/write-str (assoc request :id id)) "\n")) .flush))
      (deref response timeout-millis {:error "no answer in time" :sent true})
      (finally
        (swap! pending dissoc id)))))

(defn request
  "Implements `ashlar.chaos.cluster/request`."
  [client method path body]
  (guard/check! method path body)
  (let [{:keys [status error sent ^String data] :as response} (exchange client {:method method :path path :body body})
        problem (str (:name (:server client)) ": " error)]
    (cond
      status {:status status :body (if data (.decode (Base64/getDecoder) data) (:body response))}
      sent (throw (IOException. problem))
      :else (throw (ConnectException. problem)))))
