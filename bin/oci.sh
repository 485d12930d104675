# shellcheck shell=bash
# Writes container images without a container engine. To be sourced, with errexit and pipefail.

# oci_add_blob LAYOUT MEDIA_TYPE < CONTENT: stores the content, and prints the fields of its descriptor.
oci_add_blob() {
    local digest
    digest=$(tee "$1/blob" | sha256sum | cut -d' ' -f1) || return
    printf '"mediaType": "application/vnd.oci.image.%s", "digest": "sha256:%s", "size": %d' "$2" "$digest" "$(stat -c %s "$1/blob")"
    mv "$1/blob" "$1/blobs/sha256/$digest"
}

# oci_tar DIRECTORY: equal files give an equal archive.
oci_tar() {
    find "$1" -mindepth 1 -printf '%P\0' | LC_ALL=C sort -z \
        | tar -c -C "$1" --owner=0 --group=0 --numeric-owner --mtime="@${SOURCE_DATE_EPOCH:-0}" --no-recursion --null -T -
}

# oci_write_archive FILE NAME:TAG ROOT CONFIG: an OCI image layout in a tar file, with the directory ROOT as its only
# layer. CONFIG is the JSON object with the entry point and the environment.
oci_write_archive() (
    local file=$1 name=$2 root=$3 layout diff_id layer config manifest
    layout=$(mktemp -d "$file.XXXXXX")
    trap 'rm -rf "$layout"' EXIT
    mkdir -p "$layout/blobs/sha256"
    diff_id=$(oci_tar "$root" | sha256sum | cut -d' ' -f1)
    layer=$(oci_tar "$root" | gzip -1n | oci_add_blob "$layout" layer.v1.tar+gzip)
    config=$(oci_add_blob "$layout" config.v1+json << END
{"created": "$(date -u -d "@${SOURCE_DATE_EPOCH:-0}" +%FT%TZ)", "os": "linux", "architecture": "$(dpkg --print-architecture)",
 "config": $4, "rootfs": {"type": "layers", "diff_ids": ["sha256:$diff_id"]}}
END
    )
    manifest=$(oci_add_blob "$layout" manifest.v1+json << END
{"schemaVersion": 2, "mediaType": "application/vnd.oci.image.manifest.v1+json", "config": {$config}, "layers": [{$layer}]}
END
    )
    cat > "$layout/index.json" << END
{"schemaVersion": 2, "mediaType": "application/vnd.oci.image.index.v1+json", "manifests": [{$manifest,
 "annotations": {"io.containerd.image.name": "$name", "org.opencontainers.image.ref.name": "$name"}}]}
END
    echo '{"imageLayoutVersion": "1.0.0"}' > "$layout/oci-layout"
    oci_tar "$layout" > "$file"
)
