/** The CSI driver's image and manifests, under a real control plane and a kubelet in the guest. */
package io.ashlar.systemtests.kubernetes;
