apiVersion: v2
name: common
type: library
version: 2.0.0
