(ns ashlar.chaos.guard-test
  (:require [ashlar.chaos.guard :as guard]
            [clojure.test :refer [are deftest]]))

(deftest changes-only-scratch-volumes-hosts-and-pools
  (are [expected method path body] (= expected (boolean (guard/scratch-only? method path body)))
    true :get "/v1/volumes/db" nil
    true :post "/v1/volumes" {:name "chaos-1-a"}
    true :delete "/v1/volumes/chaos-1-a?now=true" nil
    true :post "/v1/volumes/chaos-1-a/snapshots/s/clone" {:name "chaos-1-b"}
    true :put "/v1/hosts/iqn.2026-11.io.ashlar:chaos-1-h/volumes/chaos-1-a" {}
    true :post "/v1/jobs" {:kind "FLATTEN" :volume "chaos-1-b"}
    true :post "/v1/volumes/chaos-1-a/clone" {:name "chaos-1-b"}
    true :post "/v1/volumes/chaos-1-a/snapshots/s/rollback" {:keep "replaced"}
    true :put "/v1/hosts/iqn.2026-11.io.ashlar:chaos-1-h/settings" {:site "east"}
    true :post "/v1/pools" {:name "chaos-1-p"}
    true :delete "/v1/pools/chaos-1-p" nil
    true :post "/v1/jobs" {:kind "MOVE_POOL" :volume "chaos-1-a" :pool "chaos-1-p"}
    false :post "/v1/volumes/chaos-1-a/clone" {:name "db"}
    false :post "/v1/volumes/db/clone" {:name "chaos-1-b"}
    false :post "/v1/volumes/db/snapshots/s/rollback" {:name "chaos-1-a"}
    false :put "/v1/hosts/iqn.2026-11.org.example:app/settings" {:site "east"}
    false :post "/v1/pools" {:name "fast"}
    false :delete "/v1/pools/default" {:name "chaos-1-p"}
    false :put "/v1/pools/default/settings" {:code "2+1"}
    false :post "/v1/jobs" {:kind "MOVE_POOL" :volume "db" :pool "chaos-1-p"}
    false :post "/v1/jobs" {:kind "MOVE_POOL" :volume "chaos-1-a" :pool "default"}
    false :delete "/v1/volumes/db" {:name "chaos-1-a"}
    false :post "/v1/volumes" {:name "chaos-1-a" :anyHost true}
    false :post "/v1/volumes/chaos-1-a/snapshots/s/clone" {:name "db"}
    false :put "/v1/hosts/iqn.2026-11.io.ashlar:chaos-1-h/volumes/db" {}
    false :put "/v1/hosts/iqn.2026-11.org.example:app/volumes/chaos-1-a" {}
    false :post "/v1/snapshots" {:name "s" :volumes ["chaos-1-a" "db"]}
    false :post "/v1/jobs" {:kind "SCRUB"}
    false :patch "/v1/settings" {}))
