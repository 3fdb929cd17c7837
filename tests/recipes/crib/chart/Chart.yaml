apiVersion: v2
name: nodes
description: A test chart with the object names and labels of a CRIB cluster.
version: 1.0.0
