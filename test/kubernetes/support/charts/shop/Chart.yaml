apiVersion: v2
name: shop
description: What most charts have - settings, a deployment with its service, hooks, and a test
version: 1.0.0
