(ns ashlar.chaos.cluster.ssh.api
  "Requests to a node's API through `ashlar api` on its server, which has the node's credentials.
  Only scratch volumes and hosts can be changed."
  (:require [ashlar.chaos.cluster.ssh.program :as program]
            [clojure.data.json :as json]
            [clojure.string :as str])
  (:import (java.io IOException)
           (java.net ConnectException)
           (java.util Arrays)))

(def ^:private timeout-seconds 30)
(def ^:private exit-no-node-responds 3)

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

(defn- response
  "The first line of the output is the status and the content type."
  [^bytes out]
  (when-let [[line status content-type] (re-find #"\A(\d{3}) (.*)\n" (String. out 0 (min 200 (alength out)) "ISO-8859-1"))]
    (let [body (Arrays/copyOfRange out (count line) (alength out))]
      {:status (parse-long status)
       :body (cond
               (empty? body) nil
               (str/includes? content-type "json") (json/read-str (slurp body) :key-fn keyword)
               :else body)})))

(defn request
  "Implements `ashlar.chaos.cluster/request`."
  [server method path body]
  (when-not (scratch-only? method path body)
    (throw (ex-info (format "refused to change more than scratch volumes: %s %s %s" (name method) path (pr-str body)) {})))
  (let [command (program/shell-command "timeout" timeout-seconds "ashlar" "api" (str/upper-case (name method)) path
                                       "--include" (if body ["--body" (json/write-str body)] []))
        {:keys [exit out err]} (program/run-as-root server (+ timeout-seconds 15) command)
        problem (format "%s: exit code %d: %s" (:name server) exit err)]
    (or (when (#{0 1} exit) (response out))
        (throw (if (= exit-no-node-responds exit) (ConnectException. problem) (IOException. problem))))))
