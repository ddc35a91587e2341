apiVersion: v2
name: monitors
description: Brings a kind of its own, and an object of it.
version: 0.1.0
