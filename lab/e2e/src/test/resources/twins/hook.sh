# hook.sh NAME: records that a lifecycle hook ran in this pod.
umask 0
touch "/tmp/$1"
echo "$POD_UID $1" >>/witness/hooks
