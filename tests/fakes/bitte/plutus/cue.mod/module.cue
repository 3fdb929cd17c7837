module: "github.com/input-output-hk/plutus-ops/pkg"
