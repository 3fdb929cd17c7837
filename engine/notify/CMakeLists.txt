runbook_library(runbook_notify SOURCES notification.cc delivery.cc LINK runbook_recipe)
