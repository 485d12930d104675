(ns ashlar.chaos.http
  "Requests to a node's API."
  (:require [clojure.data.json :as json]
            [clojure.string :as str])
  (:import (java.net URI)
           (java.net.http HttpClient HttpClient$Version HttpRequest HttpRequest$BodyPublishers
                          HttpResponse HttpResponse$BodyHandlers)
           (java.nio.charset StandardCharsets)
           (java.time Duration)))

(def ^:private client
  (delay (-> (HttpClient/newBuilder) (.version HttpClient$Version/HTTP_1_1) .build)))

(defn- parse [^HttpResponse response]
  (let [^bytes body (.body response)
        content-type (-> response .headers (.firstValue "Content-Type") (.orElse ""))]
    (cond
      (zero? (alength body)) nil
      (str/includes? content-type "json") (json/read-str (String. body StandardCharsets/UTF_8)
                                                         :key-fn keyword)
      :else body)))

(defn request
  "Implements `ashlar.chaos.cluster/request` for the node at a URL such as http://127.0.0.1:7480."
  [base-url method path body]
  (let [builder (-> (HttpRequest/newBuilder (URI. (str base-url path)))
                    (.timeout (Duration/ofSeconds 30))
                    (.header "Ashlar-User" "chaos")
                    (.method (str/upper-case (name method))
                             (if body
                               (HttpRequest$BodyPublishers/ofString (json/write-str body))
                               (HttpRequest$BodyPublishers/noBody))))
        builder (cond-> builder body (.header "Content-Type" "application/json"))
        response (.send ^HttpClient @client (.build builder)
                        (HttpResponse$BodyHandlers/ofByteArray))]
    {:status (.statusCode response) :body (parse response)}))
