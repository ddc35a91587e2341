# The body of each program that refuses what its manual page on macOS does not list. The lines before
# it set $name, and $options in the format of getopts. Then the program of Linux does the work.
refuse() { echo "$name: $* (not on macOS)" >&2; exit 1; }
words=()
# ps takes BSD's letters without a dash, and head and tail take -5.
case $name,${1-} in
  head,-[0-9]* | tail,-[0-9]*) set -- -n "${1#-}" "${@:2}" ;;
  chmod,-[rwx]*) set -- -- "$@" ;;
esac
while getopts ":$options" letter; do
  case $name,$letter in
    *,\? | *,:) refuse "illegal option -- $OPTARG" ;;
    sed,i) words+=("-i$OPTARG") ;; # The suffix is required, and may be a word of its own.
    ps,a) words+=(-A) ;;
    ps,x) ;;
    ps,o)
      for column in ${OPTARG//,/ }; do
        [[ ${column%%=*} =~ ^(args|comm|command|etime|lstart|pgid|pid|ppid|rss|stat|state|time|uid|user)$ ]] ||
          refuse "$column: keyword not found"
      done
      words+=(-o "$OPTARG") ;;
    *) words+=("-$letter" ${OPTARG+"$OPTARG"}) ;;
  esac
done
shift $((OPTIND - 1))
case $name in
  # BSD's options end at the first operand, and its sed lacks GNU's extensions.
  sed) words+=(--posix --) ;;
  dd) for word; do [[ $word != [io]flag=* || $word =~ =(fullblock|direct|fsync|sync)$ ]] || refuse "unknown $word"; done ;;
  ps) export LD_LIBRARY_PATH=/.linux/patched; exec -a ps /.linux/patched/ps "${words[@]}" "$@" ;;
  *) words+=(--) ;;
esac
exec -a "$name" "/.linux/usr/bin/$name" "${words[@]}" "$@"
