module example.com/teranode

go 1.20
