// A small program with a part in C, as Teranode has: it cannot be built for another processor without its compiler.
package main

// #include <stdint.h>
// static int bits(void) { return 8 * (int)sizeof(intptr_t); }
import "C"

import (
	"fmt"
	"runtime"
)

var version, commit string

func main() {
	fmt.Printf("teranode version %s (commit: %s)\n", version, commit)
	fmt.Printf("%s, %d bits\n", runtime.GOARCH, C.bits())
}
