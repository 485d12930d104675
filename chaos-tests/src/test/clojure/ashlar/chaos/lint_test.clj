(ns ashlar.chaos.lint-test
  (:require [ashlar.chaos.lint :as lint]
            [clojure.test :refer [deftest is]]))

(def ^:private source
  "(ns lint-sample (:require [clojure.set :as set] [clojure.string :as str]) (:import (java.io File Reader)))
   (defn- forgotten [^File file] (.getName file))
   (defn size [thing _ignored] (.length thing))
   (defn shout [{:keys [text volume]}] (for [line text] (str/upper-case line 2)))")

(deftest finds-each-kind-of-flaw
  (let [warnings (lint/compiler-warnings #(load-string source))]
    (is (= 1 (count warnings)))
    (is (re-find #"Reflection warning.*length" (first warnings))))
  (is (= [[1 "unused alias or import set"]
          [1 "unused alias or import Reader"]
          [2 "unused private var forgotten"]
          [4 "str/upper-case is called with 2 arguments"]
          [4 "unused binding volume"]]
         (map (juxt :line :text) (lint/findings 'lint-sample source)))))
