(ns ashlar.chaos.cluster.ssh.api
  "Requests to a node's API through `ashlar api --batch` on its server, which has the credentials.
  Only scratch volumes and hosts can be changed."
  (:require [ashlar.chaos.cluster.ssh.program :as program]
            [clojure.data.json :as json]
            [clojure.java.io :as io]
            [clojure.string :as str])
  (:import (java.io IOException Writer)
           (java.net ConnectException)
           (java.util Base64)))

(def ^:private timeout-millis 30000)

(defn- scratch-volume? [name] (re-matches #"chaos-[\w-]+" (str name)))
(defn- scratch-host? [name] (re-matches #"[in]qn\.[\w.-]+:chaos-[\w-]+" (str name)))

(defn scratch-only?
  "Whether a request leaves alone everything but scratch volumes and hosts, and shows those volumes to
  no other host."
  [method path body]
  (let [[collection name part detail action] (drop 2 (str/split (str/replace path #"\?.*" "") #"/"))]
    (or (= :get method)
        (and (not (:anyHost body))
             (not (re-find #"/\.\.|%" path))
             (case collection
               "volumes" (and (scratch-volume? (or name (:name body)))
                              (contains? #{nil "move" "snapshots"} part)
                              (or (nil? action) (and (= "clone" action) (scratch-volume? (:name body)))))
               "hosts" (and (scratch-host? (or name (:name body)))
                            (or (nil? part) (and (= "volumes" part) (scratch-volume? detail))))
               "snapshots" (and (seq (:volumes body)) (every? scratch-volume? (:volumes body)))
               "jobs" (and (nil? name) (= "FLATTEN" (:kind body)) (scratch-volume? (:volume body)))
               false)))))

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
  (when-not (scratch-only? method path body)
    (throw (ex-info (format "refused to change more than scratch volumes: %s %s %s" (name method) path (pr-str body)) {})))
  (let [{:keys [status error sent ^String data] :as response} (exchange client {:method method :path path :body body})
        problem (str (:name (:server client)) ": " error)]
    (cond
      status {:status status :body (if data (.decode (Base64/getDecoder) data) (:body response))}
      sent (throw (IOException. problem))
      :else (throw (ConnectException. problem)))))
