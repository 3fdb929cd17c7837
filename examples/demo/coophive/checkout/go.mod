module github.com/CoopHive/coophive

go 1.20
