apiVersion: v2
name: greeting
description: A server, its configuration, a kind of its own, and hooks around them
version: 1.0.0
appVersion: "1"
