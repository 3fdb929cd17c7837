apiVersion: v2
name: teranode-operator
description: A stand-in for the chart of Teranode's operator
version: 0.2.1
appVersion: 0.2.4
