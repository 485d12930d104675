(ns ashlar.chaos.workload.admin
  "API clients race to create, delete and list volumes with the same few names."
  (:require [ashlar.chaos.client :as client]
            [ashlar.chaos.generator :as generator]
            [ashlar.chaos.scratch :as scratch])
  (:import (java.util Random)))

(defn- list! [process cluster random names]
  (process {:f :list :value nil}
           #(client/request! cluster random :get "/v1/volumes" nil
                             (fn [volumes]
                               {:value {:names (set (filter names (map :name volumes)))}}))))

(defn- step [cluster names]
  (fn [process random]
    (let [volume (generator/pick random names)
          change! (fn [f method path body success]
                    (process {:f f :value {:name volume}}
                             #(client/request! cluster random method path body success)))]
      (case (generator/pick random [:create :delete :list])
        :create (change! :create :post "/v1/volumes" {:name volume :size "1MiB"}
                         (fn [created] {:value {:name volume :id (:id created)}}))
        :delete (change! :delete :delete (scratch/volume-deletion-path volume) nil (fn [_] {}))
        :list (list! process cluster random names)))))

(defn open [{:keys [cluster scratch]}]
  (let [names (into (sorted-set) (map #(scratch/qualified scratch (str "admin-" %))) (range 4))]
    {:volumes []
     :workers (repeat 3 {:millis 700 :step (step cluster names)})
     :final {:reads [#(list! % cluster (Random.) names)]}}))
