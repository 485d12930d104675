(ns ashlar.chaos.sources
  "The module's Clojure files. The working directory is the module's."
  (:require [clojure.java.io :as io]
            [clojure.string :as str]))

(defn files []
  (sort (filter #(str/ends-with? % ".clj") (map str (file-seq (io/file "src"))))))

(defn namespace-of [file]
  (-> file (str/replace #"^src/\w+/clojure/|\.clj$" "") (str/escape {\/ \. \_ \-}) symbol))
