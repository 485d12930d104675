(ns ashlar.chaos.cluster.ssh-test
  "What needs no server. DeployIT runs the rest against real ones."
  (:require [ashlar.chaos.cluster.ssh :as ssh]
            [ashlar.chaos.cluster.ssh.api :as api]
            [ashlar.chaos.cluster.ssh.inventory :as inventory]
            [ashlar.chaos.cluster.ssh.program :as program]
            [clojure.test :refer [are deftest is]]))

(defn- servers [variables]
  (try
    (inventory/servers {"ashlar_nodes" {"hosts" ["b"] "children" ["rack"]}
                        "rack" {"hosts" ["a" "b"]}
                        "_meta" {"hostvars" {"a" {"ashlar_node_id" 1} "b" (merge {"ashlar_node_id" "2"} variables)}}})
    (catch clojure.lang.ExceptionInfo e
      (when (:usage? (ex-data e)) (ex-message e)))))

(deftest reads-connection-settings-like-ansible
  (is (= [{:id 1 :name "a" :host "a" :ssh-options []}
          {:id 2 :name "b" :host "192.0.2.2" :ssh-options ["-l" "ops" "-p" "2222" "-o" "ProxyCommand=ssh -W %h:%p 'j'"]}]
         (servers {"ansible_host" "192.0.2.2" "ansible_user" "ops" "ansible_port" 2222
                   "ansible_ssh_common_args" "-o ProxyCommand=\"ssh -W %h:%p 'j'\""}))))

(deftest refuses-an-inventory-that-it-cannot-follow
  (are [pattern variables] (re-find pattern (servers variables))
    #"b needs an ashlar_node_id" {"ashlar_node_id" nil}
    #"same ashlar_node_id" {"ashlar_node_id" 1}
    #"ansible_host of b is a template" {"ansible_host" "{{ address }}"}
    #"only ssh" {"ansible_connection" "local"}))

(deftest the-inventory-must-be-exactly-one-cluster
  (let [server (fn [id & {:as status}]
                 {:id id :name "s" :status (merge {:cluster "c" :respondent id :nodes [{:id 1} {:id 2}]} status)})]
    (is (nil? (ssh/mismatch [(server 1) (server 2)])))
    (is (re-find #"the cluster has 1, 2" (ssh/mismatch [(server 1)])))
    (is (re-find #"is node 1, but" (ssh/mismatch [(server 1) (server 2 :respondent 1)])))
    (is (re-find #"different clusters" (ssh/mismatch [(server 1) (server 2 :cluster "d")])))))

(deftest changes-only-scratch-volumes-and-hosts
  (are [expected method path body] (= expected (boolean (api/scratch-only? method path body)))
    true :get "/v1/volumes/db" nil
    true :post "/v1/volumes" {:name "chaos-1-a"}
    true :delete "/v1/volumes/chaos-1-a?now=true" nil
    true :post "/v1/volumes/chaos-1-a/snapshots/s/clone" {:name "chaos-1-b"}
    true :put "/v1/hosts/iqn.2026-11.io.ashlar:chaos-1-h/volumes/chaos-1-a" {}
    true :post "/v1/jobs" {:kind "FLATTEN" :volume "chaos-1-b"}
    false :delete "/v1/volumes/db" {:name "chaos-1-a"}
    false :post "/v1/volumes" {:name "chaos-1-a" :anyHost true}
    false :post "/v1/volumes/chaos-1-a/snapshots/s/clone" {:name "db"}
    false :put "/v1/hosts/iqn.2026-11.io.ashlar:chaos-1-h/volumes/db" {}
    false :put "/v1/hosts/iqn.2026-11.org.example:app/volumes/chaos-1-a" {}
    false :post "/v1/snapshots" {:name "s" :volumes ["chaos-1-a" "db"]}
    false :post "/v1/jobs" {:kind "SCRUB"}
    false :patch "/v1/settings" {}))

(deftest words-reach-a-shell-unchanged
  (let [word "it's \"$HOME\" `id` \\ ; *"]
    (is (= word (program/output (program/run 60 ["sh" "-c" (program/shell-command "printf" "%s" word)]))))))
