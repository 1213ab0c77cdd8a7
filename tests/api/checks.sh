# Checks of a command's status together with its output.

says() { # TEXT CMD...
        "${@:2}" 2>&1 | contains "$1"
}

refused() { # TEXT CMD...
        fails "${@:2}" 2>&1 | contains "$1"
}
