(ns ashlar.chaos.report
  "The report of a run: one HTML page without scripts or other files."
  (:require [ashlar.chaos.checker :as checker]
            [ashlar.chaos.checker.verdict :as verdict]
            [ashlar.chaos.report.markup :as markup]
            [ashlar.chaos.report.timeline :as timeline]
            [clojure.java.io :as io]
            [clojure.string :as str]))

(def ^:private value-max 300)

(defn- badge [validity]
  [:span {:class (str "badge " (str/lower-case (verdict/label validity)))} (verdict/label validity)])

(defn- table [class [heading & rows]]
  [:table {:class class}
   [:tr (for [cell heading] [:th cell])]
   (for [row rows] [:tr (for [cell row] [:td cell])])])

(defn- text [value]
  (cond
    (nil? value) ""
    (keyword? value) (name value)
    (string? value) value
    :else (markup/shorten (pr-str value) value-max)))

(defn- seconds [nanos]
  (when nanos (format "%.4f" (/ nanos 1e9))))

(defn- interval-bar
  "Shows the order of invocations and completions, not their durations."
  [ranks {:keys [from to outcome]}]
  (let [percent #(format "%d%%" (quot (* 100 %) (count ranks)))
        start (ranks from)
        end (get ranks to (count ranks))]
    [:svg {:class "interval"}
     [:rect {:class (name outcome) :x (percent start) :width (percent (max 1 (- end start))) :height "100%"}]]))

(defn- history-table [rows]
  (let [ranks (zipmap (into (sorted-set) (remove nil?) (mapcat (juxt :from :to) rows)) (range))]
    [:table {:class "history"}
     [:tr (for [title ["index" "from (s)" "to (s)" "order" "client" "call" "outcome"]] [:th title])]
     (for [{:keys [index from to process host protocol f argument outcome result error evidence?] :as row} rows]
       [:tr {:class (when evidence? "evidence")}
        [:td index]
        [:td (seconds from)]
        [:td (seconds to)]
        [:td (interval-bar ranks row)]
        [:td (str/join " " (map text (remove nil? [process protocol host])))]
        [:td (text f) " " (text argument)]
        [:td (text outcome) " " (text (or error (when (not= result argument) result)))]])]))

(defn- anomalies [[id {:keys [anomaly-count] kept :anomalies}]]
  (when (seq kept)
    (list [:h2 {:id (name id)} "Anomalies: " (name id)]
          [:p (format "%,d found, %d shown." anomaly-count (count kept))
           (when (some :history kept) " The highlighted calls prove an anomaly.")]
          (for [[i anomaly] (map-indexed vector kept)]
            [:details {:open (when (zero? i) "")}
             [:summary [:b (name (:type anomaly))] " " (:explanation anomaly)]
             (when (:text anomaly) [:pre (:text anomaly)])
             (some-> (:history anomaly) history-table)]))))

(defn- verdicts [results]
  (table nil (cons ["checker" "verdict" "what was checked"]
                   (for [[id result] (:checkers results)]
                     [(if (:anomalies result) [:a {:href (str "#" (name id))} (name id)] (name id))
                      (badge (:valid? result))
                      (:summary result)]))))

(defn- operations [results]
  (table "figures"
         (cons ["call" "ok" "failed" "indeterminate"]
               (for [{:keys [workload protocol f ok fail info]} (:operations results)]
                 (cons (str/join " " (map text (remove nil? [workload f protocol])))
                       (map #(format "%,d" %) [ok fail info]))))))

(def ^:private legend
  [:p {:class "legend"}
   (for [[class label] [["ok" "ok"] ["fail" "failed"] ["info" "indeterminate"]
                        ["fault" "fault"] ["fault outage" "fault during which progress is not required"]]]
     [:span [:svg [:rect {:class class :width "100%" :height "100%"}]] label])])

(defn- body [{:keys [history options]} results]
  [:body
   [:h1 "Ashlar chaos run " (badge (:valid? results))]
   [:p (format "Seed %s, %.0f s, %s." (:seed options) (/ (:time (peek history) 0) 1e9)
               (checker/operation-totals results))]
   (when (:splits results) [:p (:splits results) "."])
   (verdicts results)
   (map anomalies (:checkers results))
   [:h2 "Latency and faults"]
   legend
   (timeline/figures history)
   (when (seq (:pauses results))
     (list [:h2 "Longest pause of block I/O"] (table "figures" (checker/pause-table results))))
   (when (seq (:long-pauses results))
     (list [:h2 (format "Pauses over %d s with a majority" checker/long-pause-seconds)]
           (table nil (checker/long-pause-table results))))
   [:h2 "Operations"]
   (operations results)
   [:h2 "Options"]
   (table nil (cons ["option" "value"] (for [[k v] (sort-by (comp str key) options)] [(text k) (text v)])))])

(defn page [run results]
  (str "<!DOCTYPE html>\n<html lang=\"en\"><head><meta charset=\"utf-8\">"
       "<meta name=\"viewport\" content=\"width=device-width\">"
       "<meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; style-src 'unsafe-inline'\">"
       (markup/render [:title "Ashlar chaos run: " (verdict/label (:valid? results))])
       "<style>" (slurp (io/resource "ashlar/chaos/report/style.css")) "</style></head>"
       (markup/render (body run results))
       "</html>\n"))
