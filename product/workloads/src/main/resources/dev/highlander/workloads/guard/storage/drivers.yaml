# What CSI drivers do when a node is lost. The controller, the CLI, the chart's admission policy and docs/reference/storage-drivers.md use this file.
# Edit the one in product/workloads, and run scripts/generate.
#
#   exclusive      no write of the old node can land once the detach has succeeded. Other drivers count only if guard.fencingDrivers lists them
#   refusesSecond  an attach fails while another node has the disk. Kubernetes asks for one after a failed detach, so the disk of any other driver
#                  moves only while the controller holds the next pod back
#   attachesTwiceIf the exceptions to that, written like unfencedIf
#   seconds        the least and the most that the driver's detach and attach are expected to take; left out if no figure was found
#   unfencedIf     regular expressions by volume attribute, or for the volumeHandle, in any letter case. A match overrides guard.fencingDrivers too
#   heldWhileAlive the volume cannot leave a node that still reaches its storage
#   evidence       read (in source code and reports) or tried (on machines with kernels of their own)
drivers:
  - name: ebs.csi.aws.com
    storage: AWS EBS
    exclusive: true
    refusesSecond: true
    seconds: [15, 60]
    unfencedIf: {volumeHandle: "local-ebs://.*"}
    note: The detach is not forced, so it can hang while the instance hangs or shuts down.
    evidence: read
    source: kubernetes-sigs/aws-ebs-csi-driver@429e202e pkg/cloud/cloud.go
  - name: pd.csi.storage.gke.io
    storage: GCE Persistent Disk
    exclusive: true
    refusesSecond: true
    unfencedIf: {data-cache-mode: writeback}
    attachesTwiceIf: {force-attach: "true"}
    note: The detach can fail when the whole zone is lost.
    evidence: read
    source: kubernetes-sigs/gcp-compute-persistent-disk-csi-driver@b560165c pkg/gce-pd-csi-driver/controller.go
  - name: disk.csi.azure.com
    storage: Azure Disk
    exclusive: true
    refusesSecond: true
    seconds: [30, 120]
    unfencedIf: {maxShares: "(?!1$).+", cachingMode: ReadWrite}
    note: A detach that hangs is forced after four to ten minutes.
    evidence: read
    source: kubernetes-sigs/azuredisk-csi-driver@d983d613 pkg/azuredisk/azure_controller_common.go
  - name: cinder.csi.openstack.org
    storage: OpenStack Cinder
    exclusive: true
    note: The detach is not forced, so it fails while the instance hangs or its hypervisor is down. A PersistentVolume does not show whether its volume type allows multi-attach.
    evidence: read
    source: kubernetes/cloud-provider-openstack@c453fb7c pkg/csi/cinder/openstack/openstack_volumes.go
  - name: csi.vsphere.vmware.com
    storage: vSphere block volume
    exclusive: true
    refusesSecond: true
    unfencedIf: {volumeHandle: "file:.*"}
    note: If the ESXi host is down, the disk stays until the virtual machine has been restarted.
    evidence: read
    source: kubernetes-sigs/vsphere-csi-driver@bf809025 pkg/csi/service/vanilla/controller.go
  - name: csi.hetzner.cloud
    storage: Hetzner Cloud Volume
    exclusive: true
    refusesSecond: true
    note: An attach was reported to take 3 s. The detach fails while the server is locked.
    evidence: read
    source: hetznercloud/csi-driver@53ead0b2 internal/volsrv/volume.go
  - name: dobs.csi.digitalocean.com
    storage: DigitalOcean Volume
    exclusive: true
    refusesSecond: true
    note: The detach fails while the droplet has a pending action.
    evidence: read
    source: digitalocean/csi-digitalocean@0711283d driver/controller.go
  - name: driver.longhorn.io
    storage: Longhorn
    seconds: [45, 165]
    note: No replica gets two writers, but about 6 s of writes that the cut-off node acknowledged can be discarded.
    evidence: read
    source: longhorn/longhorn-manager@5ddaa369 csi/controller_server.go
  - name: csi.proxmox.sinextra.dev
    storage: Proxmox VE
    unfencedIf: {replicate: "true"}
    note: The detach fails while the host is down, a deleted Node can count as detached, and the attach checks no other machine.
    evidence: read
    source: sergelogvinov/proxmox-csi-plugin@a7c58ec6 pkg/csi/controller.go
  - name: linstor.csi.linbit.com
    storage: LINSTOR
    heldWhileAlive: true
    note: It is safe only with DRBD's quorum, which a PersistentVolume does not show.
    evidence: read
    source: piraeusdatastore/linstor-csi@44aa98af pkg/client/linstor.go
  - name: io.openebs.csi-mayastor
    storage: OpenEBS Mayastor
    note: It is safe only with NVMe reservations, which a PersistentVolume does not show.
    evidence: read
    source: openebs/mayastor-control-plane@c02e0cb7 control-plane/agents/src/bin/core/volume/operations.rs
  - name: csi.trident.netapp.io
    storage: NetApp Trident
    unfencedIf: {protocol: file}
    note: ONTAP SAN unmaps the LUN, but leaves a stale device on the old node. A share is not cut off.
    evidence: read
    source: NetApp/trident@71dd7161 storage_drivers/ontap/ontap_san.go
  - name: rbd.csi.ceph.com
    storage: Ceph RBD, also with Rook's prefix
    heldWhileAlive: true
    note: Do not list it. Its detach cuts nothing off, except in newer versions with fencing enabled and the taint out-of-service.
    evidence: read
    source: ceph/ceph-csi@52fcb7b0 internal/rbd/rbd_attach.go
  - name: cephfs.csi.ceph.com
    storage: CephFS, also with Rook's prefix
    note: Do not list it. It has no detach. Linux's CephFS client, tried without this driver, overwrote a successor's record when its node returned before its eviction.
    evidence: tried
    source: ceph/ceph-csi@52fcb7b0 deploy/cephfs/kubernetes/csidriver.yaml
  - name: csi.san.synology.com
    storage: Synology iSCSI
    heldWhileAlive: true
    note: Do not list it. Its detach does nothing.
    evidence: read
    source: SynologyOpenSource/synology-csi@28079002 pkg/driver/controllerserver.go
  - name: nfs.csi.k8s.io
    storage: NFS
    note: It has no attach step. Linux's NFS client, tried without this driver, overwrote committed data when its node returned.
    evidence: tried
    source: kubernetes-csi/csi-driver-nfs@3cacbb23 deploy/csi-nfs-driverinfo.yaml
  - name: efs.csi.aws.com
    storage: AWS EFS
    note: It is NFS, and has no attach step.
    evidence: read
    source: kubernetes-sigs/aws-efs-csi-driver@12ddb90e deploy/kubernetes/base/csidriver.yaml
  - name: file.csi.azure.com
    storage: Azure Files
    note: It has no attach step.
    evidence: read
    source: kubernetes-sigs/azurefile-csi-driver@0a9c0c27 deploy/csi-azurefile-driver.yaml
