<!-- Draws a Mermaid diagram in the site's present theme. The first diagram that a reader opens loads the script. -->
<script>
let loaded;
let drawn = 0;

function loadMermaid() {
  return loaded ??= new Promise((onload, onerror) =>
    document.head.append(Object.assign(document.createElement('script'), { src: '/mermaid.js', onload, onerror })));
}
</script>

<script setup>
import { useData } from 'vitepress';
import { onMounted, ref, watch } from 'vue';

const props = defineProps({ code: String });
const source = decodeURIComponent(props.code);
const { isDark } = useData();
const svg = ref();

async function draw() {
  await loadMermaid();
  window.mermaid.initialize({ startOnLoad: false, theme: isDark.value ? 'dark' : 'default' });
  svg.value = (await window.mermaid.render(`diagram-${++drawn}`, source)).svg;
}

onMounted(draw);
watch(isDark, draw);
</script>

<template>
  <div v-if="svg" class="diagram" v-html="svg" />
  <pre v-else class="diagram">{{ source }}</pre>
</template>
