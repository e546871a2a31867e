# Starts SeaweedFS as a background job with the bucket 'backups', and exports its endpoint and credentials.
# Its ports are fixed, so source this only behind tests/release/isolated.sh.
#
#   . tests/campaigns/operations/bucket.sh FOLDER
port=9000
unset AWS_PROFILE AWS_SESSION_TOKEN AWS_ENDPOINT_URL_S3 AWS_IGNORE_CONFIGURED_ENDPOINT_URLS
export AWS_ACCESS_KEY_ID=shop AWS_SECRET_ACCESS_KEY=secret-$RANDOM AWS_REGION=us-east-1
export AWS_ENDPOINT_URL=http://127.0.0.1:$port AWS_EC2_METADATA_DISABLED=true no_proxy=127.0.0.1

weed server -s3 -dir="$1" -ip=127.0.0.1 -ip.bind=127.0.0.1 -master.telemetry=false \
  -master.volumeSizeLimitMB=100 -volume.max=50 -volume.minFreeSpace=0 -s3.port.iceberg=0 \
  -s3.port=$port -s3.port.grpc=$((port + 1)) -master.port=$((port + 2)) -master.port.grpc=$((port + 3)) \
  -volume.port=$((port + 4)) -volume.port.grpc=$((port + 5)) -filer.port=$((port + 6)) -filer.port.grpc=$((port + 7)) \
  -s3.localSocket="$1/s3.sock" -filer.localSocket="$1/filer.sock" >"$1/weed.log" 2>&1 &

# put PATH [OPTION...]
put() {
  curl -sS --fail -o /dev/null -X PUT "$AWS_ENDPOINT_URL/$1" "${@:2}" \
    --aws-sigv4 "aws:amz:$AWS_REGION:s3" --user "$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY"
}

# A starting server may make the bucket and still answer with an error, so only a stored object counts.
# SeaweedFS also makes its volumes for that first object, which takes long on a busy machine.
deadline=$((SECONDS + 90))
until { put backups; put backups/ready -H x-amz-content-sha256:UNSIGNED-PAYLOAD -H content-type:text/plain -d yes; } 2>"$1/curl.log"; do
  [ $SECONDS -lt $deadline ] || { tail "$1/curl.log" "$1/weed.log" >&2; exit 1; }
  sleep 1
done

# In its first 15 s, SeaweedFS makes only one volume, and further uploads can wait for the others.
# On a busy machine, it may refuse this request at first.
until curl -sS --fail -o /dev/null --max-time 60 "http://127.0.0.1:$((port + 2))/vol/grow?collection=backups&count=1" 2>"$1/curl.log"; do
  [ $SECONDS -lt $deadline ] || { tail "$1/curl.log" "$1/weed.log" >&2; exit 1; }
  sleep 1
done
