/** The packages and the Ansible playbooks, on servers that run systemd in containers. */
package io.ashlar.systemtests.deploy;
