(ns ashlar.chaos.report.markup
  "HTML and SVG from data: [:tag {attributes} children...]. Everything else is text, and is escaped."
  (:require [clojure.string :as str]))

(def ^:private text-max 4000)

(defn- escape [value]
  (str/escape (str value) {\< "&lt;" \> "&gt;" \& "&amp;" \" "&quot;"}))

(defn shorten [text limit]
  (if (> (count text) limit) (str (subs text 0 limit) "…") text))

(defn render [node]
  (cond
    (vector? node)
    (let [[tag & more] node
          [attributes children] (if (map? (first more)) [(first more) (rest more)] [nil more])]
      (str "<" (name tag)
           (str/join (for [[k v] attributes :when (some? v)] (str " " (name k) "=\"" (escape v) "\"")))
           ">" (render children) "</" (name tag) ">"))

    (seq? node) (str/join (map render node))
    :else (escape (shorten (str node) text-max))))
