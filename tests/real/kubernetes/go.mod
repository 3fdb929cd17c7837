// kwok, which simulates the nodes of the test control plane. setup.sh patches a copy of it in ./kwok.
module runbook.test/kwok

go 1.23.0

require (
	github.com/wzshiming/easycel v0.6.0
	sigs.k8s.io/kwok v0.6.1
)

replace sigs.k8s.io/kwok => ./kwok
