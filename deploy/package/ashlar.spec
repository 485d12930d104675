# Packs the tree that bin/package has laid out.
Name: ashlar
Version: %{ashlar_version}
Release: 1
Summary: Replicated block store with iSCSI and NVMe/TCP
License: Apache-2.0
AutoReqProv: no
Requires: /usr/sbin/useradd, util-linux, libc.so.6()(64bit), libstdc++.so.6()(64bit), libz.so.1()(64bit)
Recommends: ca-certificates, isa-l, smartmontools, systemd
Provides: ashlar-format-oldest = %{ashlar_oldest}, ashlar-format-newest = %{ashlar_newest}

%description
Every node stores replicas of all volumes' data and serves every volume.
This package has the node, the ashlar command and their Java runtime.

%install
cp -al "%{ashlar_root}/." "%{buildroot}"

%post
# Neither starts nor restarts the node: nodes are restarted one at a time, by the operator.
getent passwd ashlar > /dev/null \
    || /usr/sbin/useradd --system --user-group --no-create-home --home-dir /var/lib/ashlar --shell /sbin/nologin ashlar
[ -d /etc/ashlar ] || install -d /etc/ashlar
[ -d /var/lib/ashlar ] || install -d -m 750 -o ashlar -g ashlar /var/lib/ashlar
[ ! -d /run/systemd/system ] || systemctl daemon-reload

%preun
if [ "$1" = 0 ] && [ -d /run/systemd/system ]; then
    systemctl disable --now ashlar.service
    systemctl stop ashlar-smart.timer
fi

%postun
# The data, the configuration, the keys and the user stay.
[ ! -d /run/systemd/system ] || systemctl daemon-reload

%files
%config(noreplace) /etc/default/ashlar
/usr/bin/ashlar
/usr/lib/ashlar
/usr/lib/systemd/system/ashlar*
/usr/share/ashlar
/usr/share/bash-completion/completions/ashlar
/usr/share/doc/ashlar
/usr/share/man/man1/ashlar*
