# mirror DIRECTORY DESTINATION [ENTRY]...
# Mounts at DESTINATION a tmpfs that shows every entry of DIRECTORY, so that entries can be added in private. The ENTRY arguments
# are shown if DIRECTORY cannot be listed. Uses $scratch, an empty directory, and $attributes, a format of stat for tmpfs options.
mirror() {
    from=$1 destination=$2 directories= links= table=
    shift 2
    [ ! -r "$from/" ] || set -- "$from"/* "$from"/.[!.]* "$from"/..?*
    # Unbindable while it is filled: one of the entries may contain it.
    mount -n -t tmpfs -o "$(stat -c "$attributes" "$from/"),unbindable" tmpfs "$scratch" || return
    for entry; do
        copy=$scratch/${entry##*/}
        case $entry$scratch in
        *[!A-Za-z0-9/._+@:=-]*)
            if [ -L "$entry" ]; then cp -P "$entry" "$copy"
            elif [ -d "$entry" ]; then mkdir "$copy" && mount -n --rbind "$entry" "$copy"
            elif [ -e "$entry" ]; then : > "$copy" && mount -n --bind "$entry" "$copy"
            fi || [ ! -e "$entry" ] || return
            ;;
        *)  # Names that need no quoting are handled in bulk: a process for each entry of /etc would take a second.
            if [ -L "$entry" ]; then links="$links $entry"; continue
            elif [ -d "$entry" ]; then directories="$directories $copy"
            elif [ -e "$entry" ]; then : > "$copy"
            else continue
            fi
            table="$table$entry $copy none rbind,nofail
"
            ;;
        esac
    done
    [ -z "$directories" ] || printf '%s\n' $directories | xargs mkdir || return
    # An entry may be deleted at any time, which is no failure.
    [ -z "$links" ] || cp -P $links "$scratch" 2>/dev/null ||
        for entry in $links; do [ -L "$scratch/${entry##*/}" ] || [ ! -L "$entry" ] || return; done
    printf %s "$table" > "$scratch.fstab" && mount -n -a -T "$scratch.fstab" || return
    mount -n --make-private "$scratch" && mount -n --move "$scratch" "$destination"
}
