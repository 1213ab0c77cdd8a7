#!/bin/bash
# The sources compile without a warning with gcc 11, as RHEL 9 has, and the unit and golden programs pass on arm64, in QEMU's user mode.
# The emulator and the libraries for arm64 are unpacked into the test cache. No binfmt handler is needed.
# patience: 7200
# level: gate-code
. "$(dirname "$0")/../stack/lib.sh"
. "$(dirname "$0")/../runner/programs.sh"

cd "$MILLRACE_REPOSITORY" || exit
set_up "the compilers" packaging/dependencies build run compilers
libraries=$(packaging/dependencies --list build | grep '^lib.*-dev$' | paste -sd,)
sysroot=$MILLRACE_TEST_CACHE/arm64-$(sha256sum <<<"$libraries" | cut -c1-12)
# QEMU's -L would also redirect other paths, such as "/". Its default processor is slower to emulate.
emulator=("$MILLRACE_TEST_CACHE/qemu-aarch64" -cpu neoverse-n1 -E "LD_LIBRARY_PATH=$sysroot/lib/aarch64-linux-gnu:$sysroot/usr/lib/aarch64-linux-gnu"
        -E "OPENSSL_MODULES=$sysroot/usr/lib/aarch64-linux-gnu/ossl-modules")

sysroot_make() {
        local link
        rm -rf "$sysroot.new"
        mmdebstrap --quiet --variant=extract --architectures=arm64 --include="$libraries" bookworm "$sysroot.new" || return
        find "$sysroot.new" -name '*.so*' -lname '/*' | while read -r link; do
                ln -sfn "$sysroot$(readlink "$link")" "$link"
        done
        mv -T "$sysroot.new" "$sysroot"
}

# Debian 12's QEMU lacks openat2(), with which hostd opens files. Debian 13's is a static program.
emulator_fetch() {
        rm -rf "$scratch/qemu"
        mmdebstrap --quiet --variant=extract --include=qemu-user trixie "$scratch/qemu" && install "$scratch/qemu/usr/bin/qemu-aarch64" "${emulator[0]}"
}

# The other targets run millctl, to write the manual.
builds() { # FOLDER PATTERN MESON-OPTION...: the programs and libraries that match
        { [ -e "$1/build.ninja" ] || meson setup -Dwerror=true -Ddebug=false "$1" "${@:3}"; } &&
                meson introspect --targets "$1" | jq -r --arg top "$PWD/$1/" '.[] | select(.type | test("executable|shared")).filename[] | ltrimstr($top)' |
                grep -E "$2" | xargs ninja -C "$1" -k 0 --quiet
}

plans() { # FOLDER [EMULATOR...]
        local platform
        for platform in kubernetes rhel-baremetal; do
                MILLRACE_PLUGINS=$PWD/$1 "${@:2}" "$1/millctl" plan --platform $platform -f tests/golden/specs/knobs-kraft.yaml -o manifests || return
        done
}

# The gate allows no skip. So a test that the emulator cannot run becomes a comment, and any other skip stays one.
programs_pass() {
        local status=0
        rm -f build-arm64/meson-logs/testlog.json
        meson test -C build-arm64 --no-rebuild --suite unit --suite golden --timeout-multiplier 30 --quiet || status=$?
        programs_as_tap <build-arm64/meson-logs/testlog.json >"$scratch/results" &&
                prints_nothing matching -vE '^ok - ([^#]*$|.* # SKIP QEMU )' "$scratch/results" && return "$status"
}

[ -d "$sysroot" ] || set_up "the libraries for arm64" sysroot_make
[ -x "${emulator[0]}" ] || set_up "the emulator" emulator_fetch
cat >"$scratch/cross.ini" <<-END
	[binaries]
	c = ['ccache', 'aarch64-linux-gnu-gcc-11', '--sysroot=$sysroot']
	ar = 'aarch64-linux-gnu-ar'
	pkgconfig = 'pkg-config'
	exe_wrapper = [$(printf "'%s', " "${emulator[@]}")]
	[built-in options]
	c_link_args = ['-Wl,--dynamic-linker=$sysroot/lib/ld-linux-aarch64.so.1']
	[properties]
	sys_root = '$sysroot'
	pkg_config_libdir = '$sysroot/usr/lib/aarch64-linux-gnu/pkgconfig:$sysroot/usr/share/pkgconfig'
	[host_machine]
	system = 'linux'
	cpu_family = 'aarch64'
	cpu = 'aarch64'
	endian = 'little'
END
# meson takes the compiler and its options from this file only once.
cmp -s "$scratch/cross.ini" build-arm64/cross.ini || { rm -rf build-arm64 && install -Dm644 "$scratch/cross.ini" build-arm64/cross.ini; }

export CCACHE_DEPEND=true
CHECK_LINES=100
CC="ccache gcc-11" check "gcc 11 builds the product" builds build-gcc-11 '^[^/]*$'
must "gcc 11 builds the product and its tests for arm64" builds build-arm64 . --cross-file build-arm64/cross.ini
check "the product has no fused multiply-add" lacks -E '\sfn?m(add|sub|la|ls)\s' -- aarch64-linux-gnu-objdump -d build-arm64/{*.so,millraced,millctl}
check "millctl plans the same on arm64" same "$(plans build-gcc-11 2>/dev/null)" "$(plans build-arm64 "${emulator[@]}" 2>/dev/null)"
check "the unit and golden programs pass on arm64" programs_pass
sed -n 's/^ok - \(.*\) # SKIP /# not run: \1: /p' "$scratch/results"
note "$(grep -c '^ok - [^#]*$' "$scratch/results") tests passed on arm64"
